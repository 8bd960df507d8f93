;; Multiplies two tiles of float32 vectors with 128-bit SIMD. Each step computes 4 by 8 dot products, whose sums stay in
;; registers.
;;
;; After a change, regenerate tile-product-module.ts: npm test -- math/wasm -u
(module
  (memory (export "memory") 1)

  ;; All addresses are in bytes. A tile has an even number of groups of four vectors: the first element of these four,
  ;; then the second, and so on. Writes one row of f32 to $out for each vector on the left.
  (func (export "multiply")
    (param $left i32) (param $leftEnd i32) (param $right i32) (param $rightEnd i32) (param $groupBytes i32)
    (param $out i32) (param $outRowBytes i32)
    (local $from i32) (local $fromEnd i32) (local $at i32) (local $to i32)
    (local $value v128) (local $a v128) (local $b v128)
    (local $sum0a v128) (local $sum0b v128) (local $sum1a v128) (local $sum1b v128)
    (local $sum2a v128) (local $sum2b v128) (local $sum3a v128) (local $sum3b v128)

    (loop $columns
      (local.set $from (local.get $left))
      (local.set $to (local.get $out))

      (loop $rows
        (local.set $sum0a (v128.const f32x4 0 0 0 0))
        (local.set $sum0b (v128.const f32x4 0 0 0 0))
        (local.set $sum1a (v128.const f32x4 0 0 0 0))
        (local.set $sum1b (v128.const f32x4 0 0 0 0))
        (local.set $sum2a (v128.const f32x4 0 0 0 0))
        (local.set $sum2b (v128.const f32x4 0 0 0 0))
        (local.set $sum3a (v128.const f32x4 0 0 0 0))
        (local.set $sum3b (v128.const f32x4 0 0 0 0))
        (local.set $at (local.get $right))
        (local.set $fromEnd (i32.add (local.get $from) (local.get $groupBytes)))

        (loop $elements
          (local.set $a (v128.load (local.get $at)))
          (local.set $b (v128.load (i32.add (local.get $at) (local.get $groupBytes))))
          (local.set $value (v128.load32_splat offset=0 (local.get $from)))
          (local.set $sum0a (f32x4.add (local.get $sum0a) (f32x4.mul (local.get $value) (local.get $a))))
          (local.set $sum0b (f32x4.add (local.get $sum0b) (f32x4.mul (local.get $value) (local.get $b))))
          (local.set $value (v128.load32_splat offset=4 (local.get $from)))
          (local.set $sum1a (f32x4.add (local.get $sum1a) (f32x4.mul (local.get $value) (local.get $a))))
          (local.set $sum1b (f32x4.add (local.get $sum1b) (f32x4.mul (local.get $value) (local.get $b))))
          (local.set $value (v128.load32_splat offset=8 (local.get $from)))
          (local.set $sum2a (f32x4.add (local.get $sum2a) (f32x4.mul (local.get $value) (local.get $a))))
          (local.set $sum2b (f32x4.add (local.get $sum2b) (f32x4.mul (local.get $value) (local.get $b))))
          (local.set $value (v128.load32_splat offset=12 (local.get $from)))
          (local.set $sum3a (f32x4.add (local.get $sum3a) (f32x4.mul (local.get $value) (local.get $a))))
          (local.set $sum3b (f32x4.add (local.get $sum3b) (f32x4.mul (local.get $value) (local.get $b))))
          (local.set $at (i32.add (local.get $at) (i32.const 16)))
          (local.set $from (i32.add (local.get $from) (i32.const 16)))
          (br_if $elements (i32.lt_u (local.get $from) (local.get $fromEnd))))

        (v128.store (local.get $to) (local.get $sum0a))
        (v128.store offset=16 (local.get $to) (local.get $sum0b))
        (local.set $to (i32.add (local.get $to) (local.get $outRowBytes)))
        (v128.store (local.get $to) (local.get $sum1a))
        (v128.store offset=16 (local.get $to) (local.get $sum1b))
        (local.set $to (i32.add (local.get $to) (local.get $outRowBytes)))
        (v128.store (local.get $to) (local.get $sum2a))
        (v128.store offset=16 (local.get $to) (local.get $sum2b))
        (local.set $to (i32.add (local.get $to) (local.get $outRowBytes)))
        (v128.store (local.get $to) (local.get $sum3a))
        (v128.store offset=16 (local.get $to) (local.get $sum3b))
        (local.set $to (i32.add (local.get $to) (local.get $outRowBytes)))
        (br_if $rows (i32.lt_u (local.get $from) (local.get $leftEnd))))

      (local.set $out (i32.add (local.get $out) (i32.const 32)))
      (local.set $right (i32.add (local.get $right) (i32.shl (local.get $groupBytes) (i32.const 1))))
      (br_if $columns (i32.lt_u (local.get $right) (local.get $rightEnd))))))
