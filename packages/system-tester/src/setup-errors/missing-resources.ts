/** What the hosts of a run have looked for, although the test has no such thing. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { adviceFor } from '@quorate/user-code/loader/load-error'
import type { Logged } from '../harness/incident-log.ts'
import type { TestRun } from '../index.ts'
import type { Incident, MissingResource } from '../messages/incidents.ts'
import { HostNames } from '../results/host-names.ts'

/** One time that a host has looked for something. */
export type Lookup = Logged<MissingResource>

const maxNamed = 3

/** Leaves out the ports on which a host began to listen later. */
export function lookupsIn(
  { connections, incidents }: TestRun,
  entries: readonly Logged<Incident>[] = incidents.entries,
): Lookup[] {
  return entries
    .filter((one): one is Lookup => 'name' in one)
    .filter(({ kind, name }) => kind !== 'port' || connections?.wrongPortWords(Number(name)))
}

/**
 * A peer that is not listening yet is part of the system, and a node has to tolerate its absence.
 * @param ports those that the system has given to its hosts
 */
export function outsideSystem(lookups: readonly Lookup[], ports: readonly number[]): Lookup[] {
  return lookups.filter(({ kind, name }) => kind !== 'port' || !ports.includes(Number(name)))
}

export function isService({ kind }: MissingResource): boolean {
  return kind === 'port' || kind === 'host'
}

/** Names the first few things that were missing, and says what to do. */
export function missingAdvice(run: TestRun, lookups: readonly Lookup[]): string | undefined {
  const shown = [...new Map(lookups.map((one) => [one.name, one])).values()].slice(0, maxNamed)
  if (shown.length === 0) return undefined
  const names = new HostNames(run)
  const sentences = shown.flatMap(({ node, kind, name, words }) => [
    `${names.of(node)} ${words ?? run.connections?.wrongPortWords(Number(name))}`,
    ...(kind === 'module' ? [adviceFor(words ?? '') ?? 'Check the import'] : []),
  ])
  const remedy =
    "Only the system's own hosts take part in a test: correct the address, or add a role for that service"
  if (shown.some(isService)) sentences.push(remedy)
  return sentences.join('. ')
}

/**
 * Takes back the lookups of files that a node went on to create. Such a file is the node's data, which the project has
 * only from a run outside the test.
 * @param directory the parent of the nodes' working directories
 */
export function forgetCreatedFiles({ incidents, warnings }: TestRun, directory: string): void {
  incidents.entries = incidents.entries.filter((one) => {
    if (one.kind !== 'file' || !existsSync(join(directory, one.node, one.name))) return true
    warnings.delete(`${one.node} ${one.words}`)
    return false
  })
}
