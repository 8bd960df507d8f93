;; Finds the nearest center of each dense row with 128-bit SIMD. Each lane holds one center, so every sum adds its terms
;; in the same order as a plain loop does, and the results are identical.
;;
;; After a change, regenerate nearest-center-module.ts: npm test -- math/wasm -u
(module
  (memory (export "memory") 1)

  ;; All addresses are in bytes. The centers are in groups of four: the first coordinate of these four, then the second,
  ;; and so on. Writes one i32 per row to $nearest, and one f64 per row to $costs.
  (func (export "assign")
    (param $groups i32) (param $groupsEnd i32) (param $row i32) (param $rowsEnd i32) (param $rowBytes i32)
    (param $nearest i32) (param $costs i32)
    (local $from i32) (local $at i32) (local $rowEnd i32) (local $center i32) (local $best i32)
    (local $least f64) (local $distance f64)
    (local $value v128) (local $difference v128) (local $low v128) (local $high v128)

    (loop $rows
      (local.set $rowEnd (i32.add (local.get $row) (local.get $rowBytes)))
      (local.set $from (local.get $groups))
      (local.set $center (i32.const 0))
      (local.set $best (i32.const 0))
      (local.set $least (f64.const inf))

      (loop $centers
        (local.set $low (v128.const f64x2 0 0))
        (local.set $high (v128.const f64x2 0 0))
        (local.set $at (local.get $row))
        (loop $coordinates
          (local.set $value (v128.load64_splat (local.get $at)))
          (local.set $difference (f64x2.sub (local.get $value) (v128.load (local.get $from))))
          (local.set $low (f64x2.add (local.get $low) (f64x2.mul (local.get $difference) (local.get $difference))))
          (local.set $difference (f64x2.sub (local.get $value) (v128.load offset=16 (local.get $from))))
          (local.set $high (f64x2.add (local.get $high) (f64x2.mul (local.get $difference) (local.get $difference))))
          (local.set $from (i32.add (local.get $from) (i32.const 32)))
          (local.set $at (i32.add (local.get $at) (i32.const 8)))
          (br_if $coordinates (i32.lt_u (local.get $at) (local.get $rowEnd))))

        ;; Of centers at the same distance, the first is kept.
        (if (f64.lt (local.tee $distance (f64x2.extract_lane 0 (local.get $low))) (local.get $least))
          (then (local.set $least (local.get $distance)) (local.set $best (local.get $center))))
        (if (f64.lt (local.tee $distance (f64x2.extract_lane 1 (local.get $low))) (local.get $least))
          (then (local.set $least (local.get $distance)) (local.set $best (i32.add (local.get $center) (i32.const 1)))))
        (if (f64.lt (local.tee $distance (f64x2.extract_lane 0 (local.get $high))) (local.get $least))
          (then (local.set $least (local.get $distance)) (local.set $best (i32.add (local.get $center) (i32.const 2)))))
        (if (f64.lt (local.tee $distance (f64x2.extract_lane 1 (local.get $high))) (local.get $least))
          (then (local.set $least (local.get $distance)) (local.set $best (i32.add (local.get $center) (i32.const 3)))))
        (local.set $center (i32.add (local.get $center) (i32.const 4)))
        (br_if $centers (i32.lt_u (local.get $from) (local.get $groupsEnd))))

      (i32.store (local.get $nearest) (local.get $best))
      (f64.store (local.get $costs) (local.get $least))
      (local.set $nearest (i32.add (local.get $nearest) (i32.const 4)))
      (local.set $costs (i32.add (local.get $costs) (i32.const 8)))
      (local.set $row (local.get $rowEnd))
      (br_if $rows (i32.lt_u (local.get $row) (local.get $rowsEnd))))))
