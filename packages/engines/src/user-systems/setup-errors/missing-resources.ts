/** Reads from a run's warnings what its nodes have looked for, although the test has no such thing. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { TestRun } from '@quorate/core/user-systems/index'
import { HostNames } from '@quorate/core/user-systems/results/host-names'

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

/** Whether an error says that this port, address or file is absent. */
export function isAbout(
  { text }: { readonly text: string },
  { kind, name }: MissingResource,
): boolean {
  if (kind === 'file') return text.includes('ENOENT') && text.split(/['"\\/]/).includes(name)
  const [, target = ''] = /\b(?:ECONNREFUSED|ENOTFOUND|ENETUNREACH) (\S*\w)/.exec(text) ?? []
  return target === name || target.endsWith(`:${name}`)
}

/** Names what an error is about, or else the first few things that were missing. */
export function missingAdvice(
  run: TestRun,
  missing: readonly MissingResource[],
  errors: readonly { readonly text: string }[],
): string | undefined {
  const named = missing.find((one) => errors.some((error) => isAbout(error, one)))
  const distinct = missing.filter((one, i) => missing.findIndex((o) => o.name === one.name) === i)
  const shown = named ? [named] : distinct.slice(0, 3)
  if (shown.length === 0) return undefined
  const names = new HostNames(run)
  // The advice in a warning is about the names of hosts, such as n0, which must stay.
  const sentences = shown.map(({ node, warning }) => names.of(node) + warning.slice(node.length))
  const remedy =
    "Only the system's own hosts take part in a test: correct the address, or add a role for that service"
  if (shown.some(({ kind }) => kind === 'service')) sentences.push(remedy)
  return sentences.join('. ')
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
