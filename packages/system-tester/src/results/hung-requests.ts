import { timeText } from '@quorate/primitives/quantity'
import type { TestRun } from '../harness/test-run.ts'
import { errorCodes } from '../maelstrom/errors.ts'

/** A warning about the first request to a system that got no reply, although no fault had struck. It violates no property. */
export function hungRequestOf({
  clients,
  connections,
  injector,
  plan,
}: TestRun): string | undefined {
  if (!connections) return undefined
  const firstFaultMicros = injector.struck[0]?.atMicros ?? Number.POSITIVE_INFINITY
  const hung = clients.history.find(({ code }) => code === errorCodes.timeout)
  if (!hung || hung.timeMicros >= firstFaultMicros) return undefined
  const time = timeText(hung.timeMicros)
  const fact = `${hung.node} never got a reply to the ${hung.f} that timed out at ${time}, although no fault had struck`
  return plan.settings.availability === 1
    ? fact
    : `${fact}. To count that as a violation, test with faults: [] and --availability total`
}
