/**
 * Looks for signs that a specification does not say what its author meant. Each sign also occurs in specifications
 * that work, so a remark never changes the verdict.
 */

import { goalsOf } from '@quorate/properties/specification/goals'
import type { Protocol, Type } from '@quorate/protocol-api'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { compiledCode } from '@quorate/user-code/loader/job-files'
import { type LinesNeverRun, linesNeverRunText } from '@quorate/user-code/loader/lines-never-run'
import { specificationFunctionsOf } from '@quorate/user-code/loader/specification-functions'
import { factsOf, factsOfFunction } from '@quorate/user-code/loader/syntax/cached-facts'
import type { PropertyBehaviour } from './specification-probe.ts'

/** A sign that a property of the user's own specification is mistaken, so that it holds for the wrong reason. */
export interface SpecificationRemark {
  /** The name of the property. It is `linearizability` for the model. */
  readonly property: string
  readonly kind: 'unknown field' | 'never false' | 'never ran'
  /** What was noticed, and what to do about it. */
  readonly message: string
}

/** @param behaviours those of all batches of simulations */
export function specificationRemarks(
  protocol: Protocol,
  behaviours: readonly PropertyBehaviour[],
  linesNeverRun: LinesNeverRun = {},
): SpecificationRemark[] {
  const { monitors = [] } = protocol
  const goals = goalsOf(protocol)
  const files = new Map(Object.keys(linesNeverRun).map((file) => [file, codeIfReadable(file)]))
  const sources = specificationFunctionsOf(protocol).map(({ source }) => source)
  const isSpelt = (field: string) =>
    [...files.values()].some((code) => factsOf(code).properties.includes(field)) ||
    sources.some((one) => one.includes(field) && factsOfFunction(one)?.properties.includes(field))
  const of = ({ property }: { readonly property: string }) =>
    behaviours.filter((one) => one.property === property)
  return [
    ...monitors.flatMap((one) => unknownFields(protocol, 'monitor', of(one), isSpelt)),
    ...goals.flatMap((one) => [
      ...unknownFields(protocol, 'goal', of(one), isSpelt),
      ...neverFalse(one.property, one.whenever !== undefined, of(one)),
    ]),
    ...unrunLines(protocol, linesNeverRun, files),
  ]
}

/** The user may have removed or broken the file during the check, which must not cost the verdict. */
function codeIfReadable(file: string): string {
  try {
    return compiledCode(file)
  } catch {
    return ''
  }
}

/**
 * A field may be optional, or belong to one kind of result. So it is unknown only if it was missing in every read, and
 * no schema has it. A key that the code computes, and never spells out, is not a field.
 */
function unknownFields(
  { result, node }: Protocol,
  owner: 'monitor' | 'goal',
  behaviours: readonly PropertyBehaviour[],
  isSpelt: (field: string) => boolean,
): SpecificationRemark[] {
  const [first] = behaviours
  if (!first || behaviours.some(({ hasThrown }) => hasThrown)) return []
  const reads = behaviours.flatMap((one) => one.reads)
  const existing = new Set(reads.filter(([, exists]) => exists).map(([path]) => path))
  const isUnknown = (path: string) => {
    const field = path.slice(path.lastIndexOf('.') + 1)
    if (existing.has(path) || !/^\w+$/.test(field)) return false
    if (path.startsWith('result') && hasField(result, field)) return false
    if (path.startsWith('command') && hasField(node.schema.command as Type<unknown>, field))
      return false
    return isSpelt(field)
  }
  const paths = [...new Set(reads.map(([path]) => path))].filter(isUnknown)
  if (paths.length === 0) return []
  const { property } = first
  const advice =
    !result && paths.some((path) => path.startsWith('result.'))
      ? "A result is only bytes until you declare its type as 'result' in defineProtocol."
      : 'Check the spelling against the events that the nodes produce.'
  const message = `The ${owner} '${property}' reads ${listText(paths)}, which no event in the simulations had. ${advice}`
  return [{ property, kind: 'unknown field', message }]
}

function hasField(
  type: Type<unknown> | undefined,
  name: string,
  seen = new Set<object>(),
): boolean {
  if (!type || seen.has(type)) return false
  seen.add(type)
  const records = [type.fields ?? {}, ...Object.values(type.alternatives ?? {})]
  const parts = [type.element, type.present, ...records.flatMap((one) => Object.values(one))]
  return records.some((one) => name in one) || parts.some((part) => hasField(part, name, seen))
}

function neverFalse(
  property: string,
  hasWhenever: boolean,
  behaviours: readonly PropertyBehaviour[],
): SpecificationRemark[] {
  if (behaviours.some(({ wasUnmet, hasThrown }) => wasUnmet || hasThrown)) return []
  if (!behaviours.some(({ wasDemanded }) => wasDemanded)) return []
  const states = hasWhenever ? " that satisfied 'whenever'" : ''
  const message = `The goal '${property}' was never false: 'eventually' held in every simulated state${states}. Check that the condition can be false, or declare it as an invariant.`
  return [{ property, kind: 'never false', message }]
}

/** @param files the code of each file */
function unrunLines(
  protocol: Protocol,
  linesNeverRun: LinesNeverRun,
  files: ReadonlyMap<string, string>,
): SpecificationRemark[] {
  const functions = specificationFunctionsOf(protocol)
  const owners = new Map(functions.map(({ property, owner }) => [property, owner]))
  return [...owners].flatMap(([property, owner]) => {
    const own = functions.filter((one) => one.property === property)
    const entries = [...files].map(([file, code]) => {
      const lines = new Set(own.flatMap(({ source }) => linesOf(source, code)))
      return [file, linesNeverRun[file]?.filter((line) => lines.has(line)) ?? []]
    })
    const locations = linesNeverRunText(Object.fromEntries(entries))
    if (locations.length === 0) return []
    const what = owner === 'model' ? 'model' : `${owner} '${property}'`
    const message = `Part of the ${what} never ran (${locations.join('; ')}). Check that the conditions before that part can hold.`
    return { property, kind: 'never ran', message }
  })
}

/** The numbers of the lines that a function takes up in a file's code. */
function linesOf(source: string, code: string): number[] {
  const start = code.indexOf(source)
  if (start < 0) return []
  const first = code.slice(0, start).split('\n').length
  return source.split('\n').map((_, i) => first + i)
}
