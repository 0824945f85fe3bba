import { basename, extname } from 'node:path'
import { checkDeclared, type JsonShape } from '@quorate/primitives/json-shape'
import { oneLine, UsageError } from '@quorate/primitives/usage-error'
import { type Random, thrownText } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { isSourceCode } from '@quorate/user-code/loader/file-kinds'
import { exportsOf } from '@quorate/user-code/loader/user-protocol'
import { registerWorkload } from '../harness/settings.ts'
import { isOk, type Operation, operationsOf } from '../history/operations.ts'
import { propertyResult } from '../history/properties.ts'
import { isObject, type Json, type JsonObject, jsonText, parseJson } from '../index.ts'
import type {
  WorkloadOperation,
  WorkloadRequest,
  WorkloadViolation,
} from '../messages/user-operations.ts'
import type { Invocation, PropertyResult, Workload } from '../messages/workload.ts'

export type { WorkloadOperation, WorkloadRequest, WorkloadViolation }

/** The default export of a file that `quorate test -w ./FILE.ts` names. */
export interface UserWorkload {
  /**
   * Returns a function that draws the next request. The test may skip any request, so a request must not rely on an
   * earlier request.
   */
  requests(random: Random): () => WorkloadRequest
  /** The requests that every client sends once the faults are over and the nodes have had 10 s to recover. */
  readonly finalRequests?: readonly WorkloadRequest[]
  /**
   * The properties to check, by name. Each property is a function that gets the operations in the order in which they
   * started. It returns undefined if the property holds.
   */
  readonly properties: {
    readonly [name: string]: (
      operations: readonly WorkloadOperation[],
    ) => WorkloadViolation | undefined
  }
}

const workloadShape: JsonShape = {
  properties: { requests: {}, finalRequests: {}, properties: {} },
  additionalProperties: false,
}

/**
 * Registers the workload of a file, if the name is that of a file.
 * @throws UsageError if the file defines none
 */
export async function loadWorkload(file: string): Promise<void> {
  if (!isSourceCode(file)) return
  const given = Object(
    (await exportsOf(file, { unusedImports: 'drop' })).default,
  ) as Partial<UserWorkload>
  if ('roles' in given)
    throw new UsageError(
      `${file} describes a system, which needs no --bin: run quorate test ${file}`,
    )
  const checks = Object.values(Object(given.properties))
  if (
    typeof given.requests !== 'function' ||
    checks.length === 0 ||
    checks.some((check) => typeof check !== 'function')
  )
    throw new UsageError(
      `${file} must export by default an object with a function requests, and at least one function in properties`,
    )
  guardOf(file)('its default export', () => checkDeclared(given, workloadShape, 'the workload'))
  registerWorkload(file, workloadOf(file, given as UserWorkload))
}

/** Makes a function that runs a member of the user's file, and names both in its errors. */
export function guardOf(file: string) {
  return <T>(name: string, act: () => T): T => {
    try {
      return act()
    } catch (error) {
      throw new UsageError(`${file}: ${name}: ${oneLine(thrownText(error))}`)
    }
  }
}

export function workloadOf(file: string, given: UserWorkload): Workload {
  const guarded = guardOf(file)
  const final = guarded('finalRequests', () => given.finalRequests?.map(invocationOf))
  return {
    name: basename(file, extname(file)),
    summary: `the workload of ${file}`,
    readOnly: [],
    checksEachType: true,
    userProperties: Object.keys(given.properties),
    generator(_settings, random) {
      const next = guarded('requests', () => given.requests(random))
      if (typeof next !== 'function')
        throw new UsageError(
          `${file}: requests must return a function, as in (random) => () => ({ type: 'read' })`,
        )
      return () => guarded('requests', () => invocationOf(next()))
    },
    ...(final?.length && { finalInvocations: () => final }),
    client: () =>
      function* ({ f, value }) {
        return yield { type: f, ...(value as JsonObject) }
      },
    check(history) {
      const originals = new Map(operationsOf(history).map((one) => [userOperation(one), one]))
      const properties = Object.entries(given.properties).map(([name, check]) =>
        guarded(name, () => resultOf(name, check([...originals.keys()]), originals)),
      )
      return { properties }
    },
  }
}

function invocationOf(request: WorkloadRequest): Invocation {
  if (!isObject(request) || typeof request.type !== 'string')
    throw new Error(
      `a request must be an object whose type is a string, but this is ${jsonText((request ?? null) as Json)}`,
    )
  const { type, ...fields } = request
  // A copy, since the user's code may change its object later.
  return { f: type, value: parseJson(jsonText(fields as JsonObject)) }
}

function userOperation(operation: Operation): WorkloadOperation {
  const { invocation, completion } = operation
  return {
    request: { type: invocation.f, ...(invocation.value as JsonObject) },
    outcome: completion.type as WorkloadOperation['outcome'],
    reply: isOk(operation) ? (completion.value as JsonObject) : undefined,
    errorCode: completion.code,
    node: invocation.node,
    start: invocation.index,
    end: completion.type === 'info' ? Number.POSITIVE_INFINITY : completion.index,
    startMs: invocation.timeMicros / 1_000,
    endMs: completion.type === 'info' ? Number.POSITIVE_INFINITY : completion.timeMicros / 1_000,
    isFinal: invocation.isFinal === true,
  }
}

function resultOf(
  name: string,
  violation: WorkloadViolation | undefined,
  originals: ReadonlyMap<WorkloadOperation, Operation>,
): PropertyResult {
  const replies = examined([...originals.values()].filter(isOk).length, 'successful operation')
  if (violation === undefined) return propertyResult(name, replies)
  if (violation instanceof Promise) throw new Error('a property must not be async')
  if (typeof violation?.message !== 'string')
    throw new Error(
      'a property must return undefined if it holds, and else { message, operations }',
    )
  const operations = (violation.operations ?? []).flatMap((one) => originals.get(one) ?? [])
  return propertyResult(name, replies, { detail: violation.message, operations })
}
