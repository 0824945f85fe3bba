import { describe, expect, test } from 'vitest'
import { ForgottenPart } from '../model/index.ts'
import { type Action, Script } from './testing/script.protocol.ts'
import { ScriptWorld, send } from './testing/script-world.ts'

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
    const world = new ScriptWorld({ node: SendsUndeclaredField }).perform(
      0,
      1_000,
      send(1, 'hello'),
    )
    expect(() => world.until(5_000)).toThrow(ForgottenPart)
    const again = new ScriptWorld({ node: SendsUndeclaredField }).perform(
      0,
      1_000,
      send(1, 'hello'),
    )
    expect(() => again.until(5_000)).toThrow('the schema does not declare message.aside')
  })

  test('fails at the end if a state has an undeclared field', () => {
    const { world } = new ScriptWorld({ node: KeepsMore })
      .perform(0, 1_000, send(1, 'x'))
      .until(5_000)
    expect(() => world.finish()).toThrow('the schema does not declare state.notes[kept]')
  })

  test('runs normally if the schema is complete', () => {
    const { world } = new ScriptWorld().perform(0, 1_000, send(1, 'hello')).until(5_000)
    world.finish()
    expect(world.violation).toBe(undefined)
  })
})
