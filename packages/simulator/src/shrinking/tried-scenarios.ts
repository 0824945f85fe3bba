import { mix, mixText } from '@quorate/protocol-api/contract/schema/hash'
import type { Scenario } from '../experiments/scenario/scenario.ts'

/**
 * The scenarios that did not reproduce the violation, each with its event limit. They need not be tried again
 * with a lower limit.
 *
 * Each is stored as a 64-bit hash of its text. A collision, in one of 10^19 pairs, only skips a trial.
 */
export class TriedScenarios {
  private readonly events = new Map<string, number>()
  /** Steps and faults come again and again, so each gets a number, which is hashed in place of its text. */
  private readonly numbers = new Map<string, number>()

  add(scenario: Scenario, events: number): void {
    const hash = this.hashOf(scenario)
    this.events.set(hash, Math.max(events, this.events.get(hash) ?? 0))
  }

  has(scenario: Scenario, events: number): boolean {
    return events <= (this.events.get(this.hashOf(scenario)) ?? Number.NEGATIVE_INFINITY)
  }

  private hashOf({ steps, faults, ...rest }: Scenario): string {
    const text = JSON.stringify([rest, steps?.length, faults?.length])
    let low = mixText(0, text)
    let high = mixText(1, text)
    for (const line of [...(steps ?? []), ...(faults ?? [])]) {
      const number = this.numbers.get(line) ?? this.numbers.set(line, this.numbers.size).size - 1
      low = mix(low, number)
      high = mix(high, ~number)
    }
    return `${low} ${high}`
  }
}
