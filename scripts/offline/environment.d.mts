export function recordSeparately(): void;
export function requireNoRefusals(): void;
