/** Reads from a run's warnings what its nodes have looked for, although the test has no such thing. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { TestRun } from '@quorate/core/user-systems/index'

export interface MissingResource {
  /** A service is outside the system. A file is in the user's project, but not in the node's working directory. */
  readonly kind: 'service' | 'file'
  readonly node: string
  /** The port, the host name, the address or the file name, as an error would have it. */
  readonly name: string
  readonly warning: string
}

const patterns = {
  service:
    /^(\S+) (?:tried port|looked up|tried to reach) (\S+), (?:on which no host|which is not a host)/,
  file: /^(\S+) looked for '(.+)' in its own working directory/,
}

export function missingResourcesOf({ warnings, connections }: TestRun): MissingResource[] {
  return [...(connections?.wrongPorts ?? []), ...warnings].flatMap((warning) =>
    (['service', 'file'] as const).flatMap((kind) => {
      const [, node, name] = patterns[kind].exec(warning) ?? []
      return node === undefined || name === undefined ? [] : { kind, node, name, warning }
    }),
  )
}

/**
 * Takes back the warnings about files that a node went on to create. Such a file is the node's data, which the project
 * has only from a run outside the test.
 * @param directory the parent of the nodes' working directories
 */
export function forgetCreatedFiles(run: TestRun, directory: string): void {
  for (const { kind, node, name, warning } of missingResourcesOf(run))
    if (kind === 'file' && existsSync(join(directory, node, name))) run.warnings.delete(warning)
}
