import { checkShape, type JsonShape } from '@quorate/primitives/json-shape'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { View } from '@quorate/protocol-api/contract/schema/type'
import type { Step } from '../world/step.ts'
import { checkStep, stepShape } from './step-shape.ts'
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

const fileShape: JsonShape = {
  required: ['quorate', 'protocol', 'world', 'property', 'message', 'nodes', 'steps'],
  additionalProperties: false,
  properties: {
    schema: { type: 'string' },
    quorate: { type: 'string' },
    protocol: { type: 'string' },
    world: { type: 'object' },
    property: { type: 'string' },
    message: { type: 'string' },
    nodes: { type: 'array', items: { type: 'integer', minimum: 0, maximum: maxNodes - 1 } },
    steps: { type: 'array', items: stepShape },
    lasso: { type: 'integer', minimum: 0 },
  },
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
  const data = parsed(text)
  const version = Object(data).schema
  if (version !== schema && version !== firstSchema)
    throw new RangeError(
      `unsupported counterexample format: its schema must be ${schema} or ${firstSchema}`,
    )
  const found = { ...(data as Counterexample), schema } as const
  for (const [name, value] of Object.entries(found)) checkDepth(value, name, 0)
  checkShape(found, fileShape, 'the counterexample')
  const { steps, lasso = -1 } = found
  if (steps.length > maxSteps)
    throw new RangeError(`steps must be a list of at most ${maxSteps} steps`)
  for (const [number, step] of steps.entries()) checkStep(step, `steps[${number}]`)
  if (lasso >= steps.length)
    throw new RangeError(`lasso must be the number of a step, 0 to ${steps.length - 1}`)
  return version === schema ? found : upgradeCounterexample(found)
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new RangeError('the counterexample is truncated or damaged: it is not valid JSON')
  }
}

function checkDepth(value: unknown, location: string, depth: number): void {
  if (typeof value !== 'object' || value === null) return
  if (depth === maxDepth)
    throw new RangeError(`${location} is nested deeper than ${maxDepth} levels`)
  for (const part of Object.values(value)) checkDepth(part, location, depth + 1)
}
