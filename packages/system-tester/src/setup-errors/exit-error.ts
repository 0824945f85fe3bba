/** The setup errors that end a process. */

import { adviceFor } from '@quorate/user-code/loader/load-error'
import type { NodeUnderTest } from '../harness/node-under-test.ts'
import type { TestRun } from '../index.ts'
import { withoutFullStop } from '../results/event-words.ts'
import { HostNames } from '../results/host-names.ts'
import { endOfLog } from './end-of-log.ts'
import { hasBegun, hasWorked, type SetupError, withoutFaults } from './evidence.ts'
import {
  isService,
  type Lookup,
  lookupsIn,
  missingAdvice,
  outsideSystem,
} from './missing-resources.ts'

type Failure = NonNullable<TestRun['failure']>

export function exitError(
  run: TestRun,
  failure: Failure,
  ports: readonly number[],
): SetupError | undefined {
  const node = run.nodes.get(failure.node)
  if (!node || (failure.kind !== 'exit' && failure.kind !== 'start')) return undefined
  const lookups = outsideSystem(lookupsIn(run), ports).filter((one) => one.node === node.name)
  const causes = causesOfExit(run, node, lookups)
  const error = run.incidents.fatalErrorOf(node)
  const cannotLoad = error?.isLoadError || causes.some(({ kind }) => kind === 'module')
  const isAlone = hasExitedAlone(node, lookups)
  const isAtStart = isAlone && !hasBegun(run) && (node.starts === 1 || !run.timeline.hasBegun)
  // A node of --bin has no service or file to miss, and after its start it has always had a message.
  if (!cannotLoad && !isAtStart && !(run.connections && (isAlone || causes.length > 0)))
    return undefined

  const logged = endOfLog(node.log)
  const quoted = { text: error?.text ?? logged.text, location: error?.location ?? logged.location }
  const what = failure.text.slice(node.name.length + 1)
  const when = isAtStart ? 'while it was starting' : withoutFaults
  const exit = failure.kind === 'exit' ? `${what} ${when}${causeText(quoted)}` : what
  const summary = cannotLoad ? `could not load its program${causeText(quoted)}` : exit
  const advice =
    adviceFor(quoted.text) ??
    missingAdvice(run, causes.length > 0 ? causes : lookups) ??
    startAdvice(run, failure)
  return {
    message: `${new HostNames(run).of(node.name)} ${withoutFullStop(summary)}. ${advice}`,
    confirmation: isAtStart && !cannotLoad ? 'start' : 'run',
  }
}

/** Whether the process has exited before any message or request. The refusal of a missing service counts as none. */
function hasExitedAlone(node: NodeUnderTest, lookups: readonly Lookup[]): boolean {
  return !node.hasHadInput && (node.peerMessages === 0 || lookups.some(isService))
}

/**
 * Many programs miss an optional file or a service for telemetry. So a missing resource explains an uncaught error only if
 * that error names it. It explains any other exit if nothing has worked, and the program has just looked for it.
 */
function causesOfExit(run: TestRun, node: NodeUnderTest, lookups: readonly Lookup[]): Lookup[] {
  const error = run.incidents.fatalErrorOf(node)
  // The errors of PostgreSQL's clients do not say in data that TLS was refused.
  const isNamed = ({ kind, name }: Lookup) =>
    error?.missing.includes(name) || (kind === 'TLS' && !hasWorked(run))
  if (error) return lookups.filter(isNamed)
  const recent = new Set(hasWorked(run) ? [] : run.incidents.beforeExitOf(node))
  return lookups.filter((one) => one.isAfterInput && recent.has(one))
}

function causeText({ text, location }: ReturnType<typeof endOfLog>): string {
  if (text === '') return ', and printed nothing'
  const hasLocation = location === undefined || /, at \S+:\d+$|imported from/.test(text)
  return `: ${text}${hasLocation ? '' : `, at ${location}`}`
}

function startAdvice({ connections }: TestRun, { exitCode }: Failure): string {
  if (exitCode === 0) {
    return connections
      ? 'A server has to keep running: check that the script starts it'
      : 'A node has to keep reading its standard input'
  }
  const check = 'Check that it starts by itself in an empty working directory'
  const remedy = connections ? ", or give it what it needs with the role's env and files" : ''
  return `${check}${remedy}. --log-stderr shows all that it prints`
}
