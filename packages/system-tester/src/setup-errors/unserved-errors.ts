/** The setup errors with which a system keeps running, but does not do its work. */

import { adviceFor } from '@quorate/user-code/loader/load-error'
import { isOk, type Operation, operationsOf } from '../history/operations.ts'
import { type TestRun, testReportOf } from '../index.ts'
import { errorCodes } from '../maelstrom/errors.ts'
import { exceptionsIn } from '../results/exceptions.ts'
import { HostNames } from '../results/host-names.ts'
import { eachKindSucceeds } from '../results/report.ts'
import { everyClientIsServed } from '../results/run-properties.ts'
import { hasWorked, type SetupError, withoutFaults } from './evidence.ts'
import {
  isService,
  type Lookup,
  lookupsIn,
  missingAdvice,
  outsideSystem,
} from './missing-resources.ts'

/** The properties that a request violates merely by never succeeding. */
const progressProperties = [eachKindSucceeds, everyClientIsServed]

export function unservedError(run: TestRun, ports: readonly number[]): SetupError | undefined {
  const lookups = lookupsIn(run)
  const outside = outsideSystem(lookups, ports)
  const hasServed = run.clients.history.some(({ type }) => type === 'ok')
  // A server that waits for a service does not listen, so its own port is missing only as a consequence.
  const message =
    clientMistake(run) ??
    (hasServed
      ? failedRequest(run, outside)
      : (noRequest(run, outside) ?? noRequest(run, lookups) ?? noHolder(run, outside)))
  if (message === undefined || (hasWorked(run) && violatesMoreThanProgress(run))) return undefined
  return { message, confirmation: 'run' }
}

function clientMistake(run: TestRun): string | undefined {
  const mistake = run.incidents.firstMistake
  if (!mistake) return undefined
  const advice = mistake.isLoadError ? adviceFor(mistake.text) : undefined
  return sentencesOf(`${new HostNames(run).of(mistake.node)} ${mistake.text}`, advice)
}

/** Something is missing, and no request succeeds. If nothing is missing, the cause is a bug, such as a deadlock. */
function noRequest(run: TestRun, lookups: readonly Lookup[]): string | undefined {
  const [first] = operationsOf(run.clients.history)
  if (!first) return undefined
  // A server that hangs would keep trying what it waits for. What it has missed only at its start may be optional.
  const hangs = first.completion.code === errorCodes.timeout
  const needed = lookups.filter((one) => one.isAfterInput || !hangs)
  if (needed.length === 0) return undefined
  const summary = `no request succeeds, ${withoutFaults}: the first ${first.invocation.f} ended with ${first.completion.error}`
  return sentencesOf(summary, firstException(run), missingAdvice(run, needed))
}

/** One type of request never succeeds without what it looks for, or a final request cannot load its code. */
function failedRequest(run: TestRun, lookups: readonly Lookup[]): string | undefined {
  if (lookups.length === 0) return undefined
  const operations = operationsOf(run.clients.history)
  const served = operations.filter(isOk)
  // Until a timeout, a server has time to look for things that have nothing to do with the request.
  const failed = operations.filter(
    (one) => !isOk(one) && one.completion.code !== errorCodes.timeout,
  )
  const modules = lookups.filter(({ kind }) => kind === 'module')
  for (const f of new Set(failed.map(({ invocation }) => invocation.f))) {
    const isServed = served.some(({ invocation }) => invocation.f === f)
    const ofType = failed.filter(({ invocation }) => invocation.f === f)
    const own = ofType.filter(({ invocation }) => !isServed || invocation.isFinal)
    // A failed final request is a violation, and the host may only have tried to report its bug to a service.
    const isFinal = own.every(({ invocation }) => invocation.isFinal)
    const needed = neededBy(run, own, served, isFinal ? modules : lookups)
    if (needed.length === 0) continue
    const what = isServed ? `the final ${f} fails` : `no ${f} succeeds`
    const summary = `${what}, ${withoutFaults}: it ended with ${own.at(-1)?.completion.error}`
    return sentencesOf(summary, firstException(run), missingAdvice(run, needed))
  }
  return undefined
}

/**
 * What the hosts have looked for during every failed request. Telemetry is not among it: a host looks for that at other
 * times, or during every successful request too.
 */
function neededBy(
  { plan }: TestRun,
  failed: readonly Operation[],
  served: readonly Operation[],
  lookups: readonly Lookup[],
): Lookup[] {
  return [...new Set(lookups.map(({ name }) => name))].flatMap((name) => {
    const own = lookups.filter((one) => one.name === name)
    const hasLookup = ({ invocation, completion }: Operation) =>
      own.some(({ testMicros: at }) => invocation.timeMicros <= at && at <= completion.timeMicros)
    // A fault makes requests fail in other ways too. The runs that confirm the error have none.
    const explains = failed.some(hasLookup) && (plan.faults.length > 0 || failed.every(hasLookup))
    return explains && !served.every(hasLookup) ? own : []
  })
}

/** Nobody has acquired a lock or has been elected, since the hosts have reached nothing but a wrong address. */
function noHolder(run: TestRun, lookups: readonly Lookup[]): string | undefined {
  const services = run.workload.system?.services ?? []
  const hosts = [...run.nodes.values()].filter(({ name }) => !services.includes(name))
  if (!run.holders || hasWorked(run) || hosts.some((one) => one.hasHadInput)) return undefined
  const advice = missingAdvice(run, lookups.filter(isService))
  const what = run.holders.leases.lock ? 'acquires a lock' : 'is elected'
  return advice && `no host ${what}, ${withoutFaults}. ${advice}`
}

function violatesMoreThanProgress(run: TestRun): boolean {
  return testReportOf(run).properties.some(
    ({ name, verdict }) => verdict === 'violated' && !progressProperties.includes(name),
  )
}

function firstException(run: TestRun): string | undefined {
  const names = new HostNames(run)
  const [first] = [...run.nodes.values()].flatMap(({ name, log }) =>
    exceptionsIn(names.of(name), log),
  )
  return first && `${first.node} logged ${first.text}`
}

function sentencesOf(...sentences: (string | undefined)[]): string {
  return sentences.flatMap((one) => one?.replace(/\.$/, '') ?? []).join('. ')
}
