import type { NodeId } from '../../model/identity.ts'
import type { View } from '../../model/schema/type.ts'
import type { Step } from '../world/step.ts'
import { stepFrom } from './step-shape.ts'
import { upgradeCounterexample } from './upgrade-counterexample.ts'

const schema = 'quorate.counterexample/2'
const firstSchema = 'quorate.counterexample/1'
/** A sanity limit: no search finds a path this long. */
const maxCharacters = 1 << 26
const maxSteps = 1_000_000
const maxNodes = 1_000
/** A sanity limit: messages have only a few levels of fields. */
const maxDepth = 64

/** A path from the initial state to a violation. It is plain data, and holds everything needed to replay it. */
export interface Counterexample {
  /** Identifies the file format and its version. */
  readonly schema: typeof schema
  /** The version of Quorate that found the counterexample. */
  readonly quorate: string
  /**
   * The subject of the check, as typed on the command line: a protocol (`raft`), a planted bug
   * (`raft+vote-not-persisted`) or a reference model.
   */
  readonly protocol: string
  /** The small world and its bounds, as plain data. */
  readonly world: { readonly [name: string]: View }
  /** The name of the violated property. */
  readonly property: string
  /** Describes the violation in one sentence. */
  readonly message: string
  /** The nodes involved in the violation. */
  readonly nodes: readonly NodeId[]
  /** The path from the initial state to the violation. */
  readonly steps: readonly Step[]
  /** For a liveness violation: the index of the step at which the cycle begins. */
  readonly lasso?: number
}

/** Serializes a counterexample as JSON, with one line per step. */
export function encodeCounterexample(found: Omit<Counterexample, 'schema'>): string {
  const { quorate, protocol, world, property, message, nodes, steps, lasso } = found
  const head = { schema, quorate, protocol, world, property, message, nodes }
  const fields = Object.entries(head).map(
    ([name, value]) => `  ${JSON.stringify(name)}: ${JSON.stringify(value)}`,
  )
  const lines = steps.map((step) => `    ${JSON.stringify(step)}`)
  fields.push(`  "steps": [${lines.length === 0 ? '' : `\n${lines.join(',\n')}\n  `}]`)
  if (lasso !== undefined) fields.push(`  "lasso": ${lasso}`)
  return `{\n${fields.join(',\n')}\n}\n`
}

/** Whether a text looks like a counterexample file. It may still be damaged. */
export function looksLikeCounterexample(text: string): boolean {
  return /^\s*\{/.test(text) && text.slice(0, 4_096).includes('quorate.counterexample/')
}

/**
 * Parses a counterexample file. Does not check that its `world` fits the protocol. If the protocol is your own, define it
 * first, so that a file of an earlier release gets today's names.
 * @throws RangeError if the text is not a complete counterexample file
 */
export function decodeCounterexample(text: string): Counterexample {
  if (text.length > maxCharacters) {
    throw new RangeError(
      `the counterexample has ${text.length} characters: the limit is ${maxCharacters}`,
    )
  }
  const data = objectIn(parsed(text), 'the file')
  const known = [
    'schema',
    'quorate',
    'protocol',
    'world',
    'property',
    'message',
    'nodes',
    'steps',
    'lasso',
  ]
  if (data.schema !== schema && data.schema !== firstSchema) {
    throw new RangeError(
      `unsupported counterexample format: its schema must be ${schema} or ${firstSchema}`,
    )
  }
  for (const name of Object.keys(data)) {
    if (!known.includes(name)) {
      throw new RangeError(
        `the counterexample has the unknown field '${name}': its fields are ${known.join(', ')}`,
      )
    }
  }
  const world = objectIn(data.world, 'world')
  checkDepth(world, 'world', 0)
  const steps = stepsIn(data.steps)
  const { lasso } = data
  if (lasso !== undefined && !isNatural(lasso, steps.length - 1)) {
    throw new RangeError(`lasso must be the number of a step, 0 to ${steps.length - 1}`)
  }
  const found: Counterexample = {
    schema,
    quorate: textIn(data, 'quorate'),
    protocol: textIn(data, 'protocol'),
    world: world as Counterexample['world'],
    property: textIn(data, 'property'),
    message: textIn(data, 'message'),
    nodes: nodesIn(data.nodes),
    steps,
    ...(lasso === undefined ? {} : { lasso }),
  }
  return data.schema === schema ? found : upgradeCounterexample(found)
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new RangeError('the counterexample is truncated or damaged: it is not valid JSON')
  }
}

function stepsIn(value: unknown): Step[] {
  if (!Array.isArray(value) || value.length > maxSteps) {
    throw new RangeError(`steps must be a list of at most ${maxSteps} steps`)
  }
  return value.map((step: unknown, number) => {
    const location = `steps[${number}]`
    checkDepth(step, location, 0)
    return stepFrom(objectIn(step, location), location)
  })
}

function nodesIn(value: unknown): NodeId[] {
  const valid = Array.isArray(value) && value.every((node) => isNatural(node, maxNodes - 1))
  if (!valid) throw new RangeError('nodes must be a list of node ids')
  return value
}

function isNatural(value: unknown, most: number): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0 && (value as number) <= most
}

function textIn(data: { readonly [name: string]: unknown }, name: string): string {
  const value = data[name]
  if (typeof value !== 'string') throw new RangeError(`${name} must be a text`)
  return value
}

function objectIn(value: unknown, location: string): { readonly [name: string]: unknown } {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new RangeError(`${location} must be an object`)
  }
  return value as { readonly [name: string]: unknown }
}

function checkDepth(value: unknown, location: string, depth: number): void {
  if (typeof value !== 'object' || value === null) return
  if (depth === maxDepth)
    throw new RangeError(`${location} is nested deeper than ${maxDepth} levels`)
  for (const part of Object.values(value)) checkDepth(part, location, depth + 1)
}
