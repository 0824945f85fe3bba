/** Judges histories by trying every permutation. It has no caches, and shares no code with the checkers. */
import type { ModelCommand, ModelState, RandomModel } from './random-models.ts'

export interface Request {
  readonly command: ModelCommand
  readonly call: number
  /** Undefined for a pending request, as is its result. */
  readonly return: number | undefined
  readonly result: number | undefined
}

/** The state of each key. A model without a partition has only the key 0. */
export type States = readonly ModelState[]

const keyOf = (model: RandomModel, { key }: ModelCommand) => (model.partition ? key : 0)

/** Undefined if the command has to wait. */
export function interpret(
  model: RandomModel,
  states: States,
  command: ModelCommand,
): { readonly states: States; readonly result: number } | undefined {
  const key = keyOf(model, command)
  const next = model.step(fieldByField(states[key] ?? model.initial), structuredClone(command))
  return next && { states: Object.assign([...states], { [key]: next[0] }), result: next[1] }
}

/** The final states of all linearizations. A pending request may be left out. */
function* finalStates(
  model: RandomModel,
  requests: readonly Request[],
  states: States = [],
): Generator<States, void> {
  if (requests.every((one) => one.return === undefined)) yield states
  for (const request of requests) {
    if (requests.some((one) => one.return !== undefined && one.return < request.call)) continue
    const next = interpret(model, states, request.command)
    if (!next || (request.return !== undefined && next.result !== request.result)) continue
    const others = requests.filter((one) => one !== request)
    yield* finalStates(model, others, next.states)
  }
}

export function isLinearizable(model: RandomModel, requests: readonly Request[]): boolean {
  return !finalStates(model, requests).next().done
}

/** Whether the command waits after some linearization. Pending requests count only if the results need them. */
export function mayWait(
  model: RandomModel,
  requests: readonly Request[],
  command: ModelCommand,
): boolean {
  const ofKey = requests.filter((one) => keyOf(model, one.command) === keyOf(model, command))
  const returned = ofKey.filter((one) => one.return !== undefined)
  for (const states of finalStates(model, isLinearizable(model, returned) ? returned : ofKey))
    if (!interpret(model, states, command)) return true
  return false
}

/** The two lists of a random model start as separate lists, even if `initial` has the same list twice. */
export function initialStateOf({ initial }: RandomModel): ModelState {
  return { ...structuredClone(initial), back: [...initial.back] }
}

/** A model's state is a value, so no two of its fields share an object. */
function fieldByField<State extends object>(state: State): State {
  const fields = Object.entries(state).map(([name, value]) => [name, structuredClone(value)])
  return Object.fromEntries(fields)
}
