import { fileURLToPath } from 'node:url'

/** Written by version 0.1.0: the keys k0 to k19, then k3 deleted. Each node took its snapshots at other entries. */
export function released(protocol: string, node: number): string {
  return fileURLToPath(new URL(`../../testing/format-1/${protocol}/${node}`, import.meta.url))
}
