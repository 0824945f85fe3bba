import { ForgottenPart } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import { type Action, Script } from './testing/script.protocol.ts'
import { ScriptSimulation, send } from './testing/script-simulation.ts'

/** Sends a message with an undeclared field. */
class SendsUndeclaredField extends Script {
  override perform(action: Action): void {
    if (action.kind !== 'send') return
    const message = { kind: 'said', value: action.value, aside: 'psst' } as const
    this.host.send(action.to, message)
  }
}

/** Stores a number in a field that the schema declares as strings. */
class KeepsMore extends Script {
  override perform(): void {
    Object.assign(this.notes, { kept: 7 })
  }
}

describe('a run of a class with data that its schema omits', () => {
  test('fails if a message has an undeclared field', () => {
    const simulation = new ScriptSimulation({ node: SendsUndeclaredField }).perform(
      0,
      1_000,
      send(1, 'hello'),
    )
    expect(() => simulation.until(5_000)).toThrow(ForgottenPart)
    const again = new ScriptSimulation({ node: SendsUndeclaredField }).perform(
      0,
      1_000,
      send(1, 'hello'),
    )
    expect(() => again.until(5_000)).toThrow('the schema does not declare message.aside')
  })

  test('fails at the end if a state has an undeclared field', () => {
    const { simulator } = new ScriptSimulation({ node: KeepsMore })
      .perform(0, 1_000, send(1, 'x'))
      .until(5_000)
    expect(() => simulator.finish()).toThrow('the schema does not declare state.notes[kept]')
  })

  test('runs normally if the schema is complete', () => {
    const { simulator } = new ScriptSimulation().perform(0, 1_000, send(1, 'hello')).until(5_000)
    simulator.finish()
    expect(simulator.violation).toBe(undefined)
  })
})
