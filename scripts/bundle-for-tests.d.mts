/** Rebuilds the bundles if a source has changed. */
export default function setup(): Promise<void>;
