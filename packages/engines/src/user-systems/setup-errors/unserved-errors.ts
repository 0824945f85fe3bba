/** The setup errors with which a system keeps running, but does not do its work. */

import type { NodeUnderTest } from '@quorate/core/user-systems/harness/node-under-test'
import { type TestRun, testReportOf } from '@quorate/core/user-systems/index'
import { servicesOf } from '@quorate/core/user-systems/protocol/workload'
import { exceptionsIn, type LoggedException } from '@quorate/core/user-systems/results/exceptions'
import { HostNames } from '@quorate/core/user-systems/results/host-names'
import { adviceFor } from '../../user-files/load-error.ts'
import {
  hasHeardNobody,
  hasWorked,
  isLoadError,
  missingOutside,
  type Setup,
  type SetupError,
  whenText,
} from './evidence.ts'
import {
  isAbout,
  type MissingResource,
  missingAdvice,
  missingResourcesOf,
} from './missing-resources.ts'

/** The properties that a request violates merely by never succeeding. */
const progressProperties = /succeeds at least once|is served after the faults/

/** A system is not set up for its test if it serves no request at all. */
export function unservedError(run: TestRun, setup: Setup): SetupError | undefined {
  const first = run.clients.history.find(({ type }) => type !== 'invoke')
  if (!first) return undefined
  const logged = exceptionsOf(run, ({ log }) => log)
  const outside = missingOutside(run, setup)
  // A server that waits for a service does not listen, so its own port is missing only as a consequence.
  const missing = outside.length > 0 ? outside : missingResourcesOf(run)
  const summary = `no request succeeds, ${whenText.requests}: the first ${first.f} ended with ${first.error}`
  return { message: withCause(summary, run, logged, missing, setup), confirmation: 'requests' }
}

/**
 * One type of request always fails, or a final request does. An error during such a request must name what is missing,
 * and the other requests must have violated nothing.
 */
export function failedRequestError(run: TestRun, setup: Setup): SetupError | undefined {
  const { history } = run.clients
  const served = new Set(history.filter(({ type }) => type === 'ok').map(({ f }) => f))
  // Until a timeout, a server has time to log errors that have nothing to do with the request.
  const failed = history.findLast(
    ({ type, f, isFinal, error }) =>
      type !== 'invoke' && type !== 'ok' && error !== 'timeout' && (isFinal || !served.has(f)),
  )
  const invoked =
    failed &&
    history.findLast(({ process, index }) => process === failed.process && index < failed.index)
  if (!failed || !invoked) return undefined
  const isDuring = ({ micros }: { micros: number }) =>
    invoked.timeMicros <= micros && micros <= failed.timeMicros
  const logged = exceptionsOf(run, ({ loggedErrors }) =>
    loggedErrors
      .filter(isDuring)
      .map(({ text }) => text)
      .join(''),
  )
  const errors = [{ text: failed.error ?? '' }, ...logged]
  const named = missingOutside(run, setup).filter((one) =>
    errors.some((error) => isAbout(error, one)),
  )
  const isNamed = named.length > 0 || logged.some((one) => isLoadError(one, setup))
  if (!isNamed || violatesMoreThanProgress(run)) return undefined
  const what = served.has(failed.f) ? `the final ${failed.f} fails` : `no ${failed.f} succeeds`
  const summary = `${what}, ${whenText.requests}: it ended with ${failed.error}`
  return { message: withCause(summary, run, logged, named, setup), confirmation: 'requests' }
}

/** Nobody has acquired a lock or has been elected, since the hosts have reached nothing but a wrong address. */
export function noHolderError(run: TestRun, setup: Setup): SetupError | undefined {
  const services = servicesOf(run.workload)
  const hosts = [...run.nodes.values()].filter(({ name }) => !services.includes(name))
  if (!run.holders || hasWorked(run) || !hosts.every(hasHeardNobody)) return undefined
  const missing = missingOutside(run, setup).filter(({ kind }) => kind === 'service')
  const advice = missingAdvice(run, missing, [])
  const what = run.holders.leases.lock ? 'acquires a lock' : 'is elected'
  const message = `no host ${what}, ${whenText.requests}. ${advice}`
  return advice === undefined ? undefined : { message, confirmation: 'requests' }
}

function violatesMoreThanProgress(run: TestRun): boolean {
  const { properties } = testReportOf(run)
  return properties.some(
    ({ name, verdict }) => verdict === 'violated' && !progressProperties.test(name),
  )
}

function exceptionsOf(run: TestRun, logOf: (node: NodeUnderTest) => string): LoggedException[] {
  const names = new HostNames(run)
  return [...run.nodes.values()].flatMap((node) => exceptionsIn(names.of(node.name), logOf(node)))
}

function withCause(
  summary: string,
  run: TestRun,
  logged: readonly LoggedException[],
  missing: readonly MissingResource[],
  setup: Setup,
): string {
  const loadError = logged.find((one) => isLoadError(one, setup))
  const shown = loadError ?? logged[0]
  const advice = loadError ? adviceFor(loadError.text) : missingAdvice(run, missing, logged)
  const sentences = [
    summary,
    ...(shown ? [`${shown.node} logged ${shown.text}`] : []),
    advice ?? 'Check the client and how the servers start. --log-stderr shows all that they print',
  ]
  return sentences.map((sentence) => sentence.replace(/\.$/, '')).join('. ')
}
