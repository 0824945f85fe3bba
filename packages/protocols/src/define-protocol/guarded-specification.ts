/** Validates a protocol's commands, model, monitors and goals, and wraps their callbacks. */

import { didYouMean } from '@quorate/primitives/nearest-name'
import { isPlainObject } from '@quorate/primitives/realms'
import { standardRowsOf } from '@quorate/properties/standard-properties'
import type { CommandModel, LivenessGoal, Monitor, Protocol, Type } from '@quorate/protocol-api'
import { checkMatches, describeValue } from '@quorate/protocol-api/contract/schema/mismatch'
import { observerMethods } from '@quorate/protocol-api/contract/specification'
import { copyPlain, plainKey } from '@quorate/protocol-api/plain-data/plain-content'
import { Guard, isOfType, type ResultCheck, wrongResult } from './guard.ts'

type Declaration = Partial<Protocol> &
  Pick<Protocol, 'name' | 'node' | 'shape' | 'family' | 'requests'>

/** @throws RangeError for a member that is wrong, in one line */
export function guardedSpecification(declaration: Declaration): Partial<Protocol> {
  const { name, node, commands, nextCommand, model, monitors, goals } = declaration
  const guard = new Guard(name)
  const type = node.schema.command as Type<unknown>
  const isCommand: ResultCheck = (command) => checkMatches(type, command, 'command')
  try {
    checkCommands(declaration)
    checkObservers(declaration)
    checkNames(declaration)
    if (model) checkState(model.initial, 'model.initial')
  } catch (error) {
    throw new RangeError(`${name}: ${(error as Error).message}`)
  }
  const guarded = {
    commands:
      typeof commands === 'function'
        ? guard.method(declaration, 'commands', 'commands', isCommand)
        : commands,
    nextCommand:
      nextCommand &&
      guard.method(declaration, 'nextCommand', 'nextCommand', (command) => {
        if (command !== undefined) isCommand(command)
      }),
    model: model && guardedModel(model, declaration.result, guard),
    monitors: monitors?.map((one) => guardedMonitor(one, guard)),
    goals: goals?.map((one) => guardedGoal(one, guard)),
  }
  return Object.fromEntries(Object.entries(guarded).filter(([, member]) => member !== undefined))
}

function checkCommands({ node, commands, nextCommand, model, result }: Declaration): void {
  const type = node.schema.command
  if ((commands ?? nextCommand ?? model) && type.kinds.length === 0)
    throw new RangeError("its schema has no commands: add them to 'command' in machine({ ... })")
  if (result !== undefined && typeof result.read !== 'function')
    throw new RangeError('result must be a schema type, such as natural or union({ ... })')
  if (!Array.isArray(commands)) return
  if (commands.length === 0) throw new RangeError('commands needs at least one example')
  for (const [i, command] of commands.entries())
    checkMatches(type as Type<unknown>, command, `commands[${i}]`)
}

function checkObservers({ monitors = [], goals = [] }: Declaration): void {
  for (const monitor of monitors) {
    if (observerMethods.some((method) => monitor[method])) continue
    throw new RangeError(
      `the monitor '${monitor.property}' observes nothing: give it one of the methods ${observerMethods.join(', ')}`,
    )
  }
  for (const { property, initial = {} } of [...monitors, ...goals]) {
    const what = `the initial state of '${property}'`
    if (typeof initial !== 'object' || initial === null)
      throw new RangeError(
        `${what} is ${describeValue(initial)}, but its methods change it in place: use an object, such as { count: 0 }`,
      )
    checkState(initial, what)
  }
}

function checkState(state: unknown, what: string): void {
  try {
    copyPlain(state)
  } catch (error) {
    throw new RangeError(`${what}: ${(error as Error).message}`)
  }
}

/** Reports list properties by name, so each name must mean one thing. */
function checkNames(declaration: Declaration): void {
  const { monitors = [], goals = [], invariants = [], eventually } = declaration
  const own = [...monitors, ...goals]
  const standard: string[] = standardRowsOf(declaration).map(({ name }) => name)
  const replaced = own.flatMap(({ replaces }) => replaces ?? [])
  const unknown = replaced.find((name) => !standard.includes(name))
  if (unknown !== undefined)
    throw new RangeError(
      `there is no standard property '${unknown}' to replace: the protocol has ${standard.join(', ') || 'none'}${didYouMean(unknown, standard)}`,
    )
  const taken = new Set(
    [...invariants, ...(eventually ? [eventually] : [])].map((one) => one.property),
  )
  for (const { property } of own) {
    if (standard.includes(property) && !replaced.includes(property))
      throw new RangeError(
        `'${property}' is a standard property: choose another name, or add replaces: '${property}'`,
      )
    if (taken.has(property)) throw new RangeError(`two properties have the name '${property}'`)
    taken.add(property)
  }
}

function guardedModel(model: CommandModel, type: Type<unknown> | undefined, guard: Guard): object {
  const check: ResultCheck = (next) => {
    if (next === undefined) return
    if (!Array.isArray(next) || next.length !== 2)
      throw wrongResult(next, '[state, result], or undefined if the command has to wait')
    const [state, result] = next
    checkState(state, 'the next state')
    if (type) checkMatches(type, result, '[state, result]: result')
    else if (!(result instanceof Uint8Array))
      throw new RangeError(
        `its result is ${describeValue(result)}, but a reply has bytes: declare their type, as in result: natural`,
      )
  }
  return {
    ...model,
    step: guard.method(model, 'step', 'model.step', check),
    ...(model.partition && {
      partition: guard.method(model, 'partition', 'model.partition', plainKey),
    }),
  }
}

function guardedMonitor(monitor: Monitor, guard: Guard): object {
  return withGuardedMethods(monitor, `the monitor '${monitor.property}'`, guard, (verdict) => {
    const { message, nodes } = Object(verdict)
    // An arrow function such as `(state) => (state.count = 0)` returns what it assigns.
    if ((!verdict && verdict !== false) || typeof verdict === 'string') return
    if (typeof message === 'string' && Array.isArray(nodes)) return
    throw wrongResult(
      verdict,
      typeof verdict === 'boolean'
        ? "a sentence for a violation, or nothing: write return isWrong ? 'what is wrong' : undefined"
        : 'a sentence for a violation, or nothing: change the state in place',
    )
  })
}

function guardedGoal(goal: LivenessGoal, guard: Guard): object {
  const what = `the goal '${goal.property}'`
  const condition = (name: string) =>
    guard.method(goal, name, `${name}() of ${what}`, isOfType('boolean'))
  return {
    ...withGuardedMethods(goal, what, guard, (returned) => {
      if (returned) throw wrongResult(returned, 'nothing: change the state in place')
    }),
    eventually: condition('eventually'),
    ...(goal.whenever && { whenever: condition('whenever') }),
  }
}

function withGuardedMethods(
  owner: Monitor,
  what: string,
  guard: Guard,
  check: ResultCheck,
): object {
  const strict = strictState(owner.initial)
  const methods = observerMethods
    .filter((name) => owner[name])
    .map((name) => {
      const method = guard.method(owner, name, `${name}() of ${what}`, check)
      const call = (state: object, event: unknown) => method(strict(state) as never, event as never)
      return [name, Object.assign(call, method)]
    })
  return { ...owner, ...Object.fromEntries(methods) }
}

/**
 * Makes a state refuse a misspelt field and NaN. Either would make every comparison false, so that a monitor never
 * reports anything. A state that starts empty, or that is a collection, may have any field.
 */
function strictState(initial: unknown): (state: object) => object {
  const isRecord = isPlainObject(initial)
  const fields = isRecord ? Object.keys(initial ?? {}) : []
  if (fields.length === 0) return (state) => state
  const checkField = (state: object, field: string | symbol) => {
    if (typeof field === 'symbol' || field in state || fields.includes(field)) return
    // JSON.stringify asks for this.
    if (field === 'toJSON') return
    throw new RangeError(
      `its state has no field '${field}': initial has ${fields.join(', ')}${didYouMean(field, fields)}`,
    )
  }
  const handler: ProxyHandler<object> = {
    get(state, field) {
      checkField(state, field)
      return Reflect.get(state, field)
    },
    set(state, field, value) {
      checkField(state, field)
      if (Number.isNaN(value)) throw new RangeError(`it set state.${String(field)} to NaN`)
      return Reflect.set(state, field, value)
    },
  }
  return (state) => new Proxy(state, handler)
}
