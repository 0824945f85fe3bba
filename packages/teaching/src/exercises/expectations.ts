import { isDeepStrictEqual } from 'node:util'
import type { AnyNode, NodeId } from '@quorate/protocol-api'
import type { ExerciseRule, ExerciseStep } from '@quorate/protocols/define-protocol/exercise-rule'
import { literalText } from './value-text.ts'

/** What a step did with a timer. One that has `stopped` was cancelled, or has fired. */
export type TimerEffect = 'restarted' | 'left running' | 'stopped' | 'not running'

/** What a node did in one step. */
export interface Observation extends Omit<ExerciseStep, `expect${string}`> {
  readonly timers: ReadonlyMap<string, TimerEffect>
  readonly error: { readonly text: string; readonly isInApply: boolean } | undefined
}

export interface UnmetExpectation {
  readonly rule: string
  readonly expected: string
  readonly happened: string
}

/**
 * Checks a step against rules, in their order, and returns the first expectation that it does not meet.
 * @param applied collects the rules that expected anything of the step
 */
export function unmetExpectation(
  rules: readonly ExerciseRule[],
  observation: Observation,
  applied: Set<string>,
): UnmetExpectation | undefined {
  const expectations = new Expectations(observation)
  const step = Object.assign(expectations, observation)
  const { error } = observation
  for (const one of rules) {
    const { count } = expectations
    if (!error) one.check?.(step)
    const expected = error && one.explain?.(step, error.text, error.isInApply)
    if (expected) return { rule: one.rule, expected, happened: `it threw: ${error.text}` }
    if (expectations.unmet) return { rule: one.rule, ...expectations.unmet }
    if (expectations.count > count) applied.add(one.rule)
  }
  return undefined
}

type Fields = { readonly [name: string]: unknown }

const fieldsOf = (value: unknown) => value as Fields

const timerStates = {
  restarted: { words: 'is started or restarted', effects: ['restarted'] },
  running: { words: 'is running afterwards', effects: ['restarted', 'left running'] },
  stopped: { words: 'is not running afterwards', effects: ['stopped', 'not running'] },
  unchanged: {
    words: 'is neither restarted nor cancelled',
    effects: ['left running', 'not running'],
  },
}

const timerWords: { readonly [E in TimerEffect]: string } = {
  restarted: 'the node started or restarted it',
  'left running': 'it was running, and the node did not touch it',
  stopped: 'it is no longer running',
  'not running': 'it is not running',
}

class Expectations {
  count = 0
  unmet: Omit<UnmetExpectation, 'rule'> | undefined = undefined
  readonly #step: Observation

  constructor(step: Observation) {
    this.#step = step
  }

  expect(holds: boolean, expected: string, happened: string): void {
    this.#expect(holds, () => [expected, happened])
  }

  expectEqual<T>(name: string, actual: T, expected: T, text: (value: T) => string = literalText) {
    this.#expect(isDeepStrictEqual(actual, expected), () => [
      `${name} is ${text(expected)}`,
      `${name} is ${text(actual)}`,
    ])
  }

  expectFields(fields: Partial<AnyNode>): void {
    for (const [name, value] of Object.entries(fields))
      this.expectEqual<unknown>(name, fieldsOf(this.#step.after)[name], value)
  }

  expectUnchanged(...names: string[]): void {
    for (const name of names) {
      const before = fieldsOf(this.#step.before)[name]
      const after = fieldsOf(this.#step.after)[name]
      this.#expect(isDeepStrictEqual(after, before), () => [
        `${name} stays ${literalText(before)}`,
        `${name} is now ${literalText(after)}`,
      ])
    }
  }

  expectSent(receivers: readonly NodeId[], wanted: unknown): void {
    const { kind, ...fields } = fieldsOf(wanted)
    const names = Object.keys(fields)
    const differs = (message: Fields) =>
      names.some((name) => !isDeepStrictEqual(message[name], fields[name]))
    for (const receiver of receivers) {
      const messages = this.#step.sent
        .filter(({ to, message }) => to === receiver && fieldsOf(message).kind === kind)
        .map(({ message }) => fieldsOf(message))
      const wrong = messages.find(differs)
      this.#expect(messages.length > 0 && !wrong, () => [
        `the node sends ${messageText(wanted, names)} to node ${receiver}`,
        wrong ? `it sent ${messageText(wrong, names)}` : this.#sentText(),
      ])
    }
  }

  expectNothingSent(): void {
    this.#expect(this.#step.sent.length === 0, () => ['the node sends nothing', this.#sentText()])
  }

  expectTimer(timer: string, state: keyof typeof timerStates): void {
    const effect = this.#step.timers.get(timer) ?? 'not running'
    const { words, effects } = timerStates[state]
    this.#expect(effects.includes(effect), () => [
      `the ${timer} timer ${words}`,
      timerWords[effect],
    ])
  }

  #expect(holds: boolean, texts: () => [expected: string, happened: string]): void {
    this.count += 1
    if (holds || this.unmet) return
    const [expected, happened] = texts()
    this.unmet = { expected, happened }
  }

  #sentText(): string {
    const sent = this.#step.sent.map(
      ({ to, message }) => `${messageText(message, [])} to node ${to}`,
    )
    return `it sent ${sent.join(', ') || 'nothing'}`
  }
}

/** The kind of a message, and these of its fields (default: all). */
export function messageText(message: unknown, names?: readonly string[]): string {
  const { kind, ...fields } = fieldsOf(message)
  const shown = (names ?? Object.keys(fields)).map((name) => [name, fields[name]])
  return shown.length === 0
    ? String(kind)
    : `${String(kind)} ${literalText(Object.fromEntries(shown))}`
}
