import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { violatingSearches } from '@quorate/protocol-checker/check-counterexample'
import type { CheckReport } from '@quorate/protocol-checker/check-report'
import type { CheckSubject } from '@quorate/protocol-checker/check-subject'
import { worldText } from '@quorate/protocol-checker/world-text'
import { sizeText } from '@quorate/simulator/experiments'

/** One sentence that says which search found a violation, and with what settings. */
export function foundText(report: CheckReport, subject: CheckSubject): string {
  const { worlds, simulations } = violatingSearches(report)
  const { protocol } = subject
  const failure = simulations?.failure
  if (failure) {
    const { shrunk, shorter } = failure
    const { parameters } = shorter ? (shorter.world as CheckWorld) : (shrunk ?? failure).scenario
    const settings = Object.entries(parameters ?? {}).map((pair) => pair.join('='))
    const how = shorter
      ? `, and shortened by the deep search to ${pluralize(shorter.counterexample.steps.length, 'event')}`
      : shrunk
        ? `, and shrunk to ${sizeText(shrunk.to)}`
        : ''
    const using = settings.length > 0 ? `, with ${settings.join(', ')}` : ''
    return `Found in simulation ${simulations.runs}${how}${using}.`
  }
  const found = worlds.find(({ counterexample }) => counterexample)
  const { name = '', world, uniqueStates = 0, counterexample } = found ?? {}
  const what =
    subject.worlds.find((one) => one.name === name)?.what ??
    (protocol && worldText(protocol, world as CheckWorld))
  const { foundAfter, steps = [] } = counterexample ?? {}
  const after = foundAfter === undefined ? `, after ${pluralize(uniqueStates, 'state')}` : ''
  const shrunk =
    foundAfter !== undefined && foundAfter > steps.length
      ? `, and shrunk from ${formatInteger(foundAfter)} events to ${steps.length}`
      : ''
  return `Found in the world ‘${name}’${what ? ` (${what})` : ''}${after}${shrunk}.`
}
