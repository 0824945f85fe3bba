import { refuseRemovedMembers } from '@quorate/primitives/removed-members'
import type {
  AnyNode,
  Checker,
  Invariant,
  Membership,
  Presentation,
  Protocol,
  RequestForms,
  SometimesCondition,
  Trigger,
  Type,
  Violation,
} from '@quorate/protocol-api'
import { isBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import { checkerObservations } from '@quorate/protocol-api/contract/checker'
import { hasNarration } from '@quorate/protocol-api/contract/complete-protocol'
import { checkMatches, describeValue } from '@quorate/protocol-api/contract/schema/mismatch'
import { Guard, isOfType, type ResultCheck, wrongResult } from './guard.ts'

/** The callbacks of a declaration, and the type of their results. `checkParameters` throws by design. */
const resultTypes = {
  roleOf: 'string',
  statusOf: 'object',
  viewOf: 'number',
  narrate: 'string',
  swarmSettings: 'object',
  triggerSwarmSettings: 'object',
  defaultParameters: 'object',
  tuning: 'object',
  executedBatches: 'object',
  rewardsOf: 'object',
  recoveryMicros: 'number',
  blockIntervalMicros: 'number',
  expectedHashes: 'number',
  initialHashesPerSecond: 'number',
  heightOf: 'number',
  mempoolSizeOf: 'number',
  hasTransaction: 'boolean',
} as const

/**
 * The callbacks that a user has declared, each wrapped so that an exception or an unusable result
 * becomes a `ProtocolError` that names the callback.
 * @throws RangeError for a member that is not a function or not an array, and should be
 */
export function guardedCallbacks<N extends AnyNode>(
  declaration: Partial<Protocol<N>> & Pick<Protocol<N>, 'name' | 'node'>,
): Partial<Protocol<N>> {
  const { name, node, checkers, invariants, eventually, resilience, requests, triggers } =
    declaration
  const guard = new Guard(name)
  const guarded: { [member: string]: unknown } = {}
  for (const [member, type] of Object.entries(resultTypes)) {
    if (declaration[member as keyof typeof resultTypes] !== undefined)
      guarded[member] = guard.method(declaration, member, member, isOfType(type))
  }
  if (declaration.narrate && !hasNarration({ narrate: declaration.narrate } as never))
    guarded.narrate = declaration.narrate
  if (checkers) {
    const make = guard.method(declaration, 'checkers', 'checkers', checkCheckers)
    guarded.checkers = (context: never) =>
      (make(context) as Checker[]).map((checker) => new GuardedChecker(checker, guard))
  }
  if (invariants) guarded.invariants = invariants.map((one) => guardedInvariant(one, guard))
  if (declaration.sometimes)
    guarded.sometimes = declaration.sometimes.map((one) => guardedCondition(one, guard))
  if (triggers) guarded.triggers = triggers.map((one) => guardedTrigger(one, guard))
  if (declaration.membershipOf)
    guarded.membershipOf = guard.method(
      declaration,
      'membershipOf',
      'membershipOf',
      checkMembership,
    )
  if (declaration.brokenByFaulty)
    guarded.brokenByFaulty = guard.method(declaration, 'brokenByFaulty', 'brokenByFaulty')
  if (eventually && !isBuiltIn(eventually)) {
    const reached = guard.method(eventually, 'reached', 'eventually.reached')
    guarded.eventually = { ...eventually, property: eventually.property, reached }
  }
  if (resilience) {
    const what = 'resilience.maximumFaulty'
    const maximumFaulty = guard.method(resilience, 'maximumFaulty', what, isOfType('number'))
    guarded.resilience = { ...resilience, bound: resilience.bound, maximumFaulty }
  }
  if (requests) guarded.requests = guardedRequests(requests, node.schema.command, guard)
  if (declaration.presentation)
    guarded.presentation = guardedPresentation(declaration.presentation, guard)
  return guarded
}

/** The copy inherits from the original, which may be an instance of a class. */
function guardedPresentation<N extends AnyNode>(given: Presentation<N>, guard: Guard): object {
  const guarded = (method: 'summary' | 'message', result: 'nodeSummary' | 'messageSummary') =>
    given[method] &&
    guard.method(given, method, `presentation.${method}`, (summary) =>
      refuseRemovedMembers(result, summary as object),
    )
  return Object.assign(Object.create(given), given, {
    summary: guarded('summary', 'nodeSummary'),
    message: guarded('message', 'messageSummary'),
  })
}

function checkCheckers(result: unknown): void {
  const isChecker = (checker: Partial<Checker> | undefined) =>
    typeof checker?.property === 'string' &&
    (checker.kind === 'safety' || checker.kind === 'liveness')
  if (Array.isArray(result) && result.every(isChecker)) return
  throw wrongResult(result, "an array of { property, kind: 'safety' or 'liveness', violation }")
}

function guardedInvariant<N extends AnyNode>(invariant: Invariant<N>, guard: Guard): object {
  const what = `the invariant '${invariant?.property}'`
  const broken = guard.method(invariant, 'broken', `broken() of ${what}`, (result) => {
    const { nodes, message } = (result ?? {}) as { [field: string]: unknown }
    if (!result || (Array.isArray(nodes) && typeof message === 'string')) return
    throw wrongResult(result, '{ nodes, message }, or undefined if the invariant holds')
  })
  return { ...invariant, property: invariant.property, broken }
}

function guardedCondition<N extends AnyNode>(
  condition: SometimesCondition<N>,
  guard: Guard,
): object {
  const { property } = condition
  const what = `holds() of the condition '${property}'`
  return {
    ...condition,
    property,
    holds: guard.method(condition, 'holds', what, isOfType('boolean')),
  }
}

function guardedTrigger<N extends AnyNode>(trigger: Trigger<N>, guard: Guard): object {
  const what = `level() of the trigger '${trigger.name}'`
  const level = guard.method(trigger, 'level', what, (result) => {
    // Any other value would become NaN, and the trigger would silently never fire.
    if (typeof result !== 'number' && typeof result !== 'boolean')
      throw wrongResult(result, 'a number or a boolean')
  })
  return { ...trigger, name: trigger.name, what: trigger.what, level }
}

function checkMembership(result: unknown): void {
  const missing = (['voters', 'learners', 'oldVoters'] as const).find(
    (name) => !Array.isArray((result as Partial<Membership> | undefined)?.[name]),
  )
  const shape = '{ voters, learners, oldVoters }, each an array of nodes'
  if (missing) throw wrongResult(result, `${shape}. It has no array ${missing}`)
}

function guardedRequests(requests: RequestForms, command: object, guard: Guard): RequestForms {
  const check: ResultCheck = (result) => checkMatches(command as Type<unknown>, result, 'command')
  const forms = Object.entries(requests).filter(([, form]) => form !== undefined)
  const guarded = forms.map(([form]) => [
    form,
    guard.method(requests, form, `requests.${form}`, check),
  ])
  // If `requests` is an instance of a class, its methods are not among its entries, and must stay.
  return Object.assign(Object.create(requests), Object.fromEntries(guarded))
}

/** A user's checker. Unguarded, an exception in it would be blamed on the node that was taking a step. */
class GuardedChecker implements Checker {
  readonly property: string
  readonly kind: Checker['kind']
  readonly #checker: Checker
  readonly #guard: Guard

  constructor(checker: Checker, guard: Guard) {
    this.property = checker.property
    this.kind = checker.kind
    this.#checker = checker
    this.#guard = guard
    const check: ResultCheck = (result) => {
      if ((result as Partial<Violation> | undefined)?.message && !checker.violation)
        throw new RangeError(
          'it returned a violation, but a checker must store one in its field violation',
        )
    }
    for (const name of checkerObservations) {
      const what = `${name}() of the checker '${checker.property}'`
      if (checker[name]) Object.assign(this, { [name]: guard.method(checker, name, what, check) })
    }
  }

  get violation(): Checker['violation'] {
    const { violation } = this.#checker
    if (!violation) return undefined
    const { message, nodes = [], events = [] } = violation as Partial<Violation>
    if (typeof message === 'string' && Array.isArray(nodes) && Array.isArray(events))
      return { property: this.property, message, nodes, events }
    throw this.#guard.failure(
      `the checker '${this.property}'`,
      `its violation is ${describeValue(violation)}, but must be { property, message, nodes, events }`,
    )
  }

  get examined(): Checker['examined'] {
    // A user's checker may have a field of this name that means something else.
    const { count, text } = this.#checker.examined ?? {}
    return typeof count === 'number' && typeof text === 'string' ? { count, text } : undefined
  }

  get undecided(): Checker['undecided'] {
    return this.#checker.undecided
  }
}
