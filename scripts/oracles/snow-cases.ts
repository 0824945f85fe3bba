/** Random polls for the Snow family, and what Quorate and avalanchego each make of them. */
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { parameterValues, Random, toHex } from '@quorate/protocol-api'
import { rules } from '../../packages/protocols/src/snow/snow.parameters.ts'
import { Snowball } from '../../packages/protocols/src/snow/snowball.ts'
import {
  addChoice,
  isFinalised,
  preferenceOf,
  recordVotes,
  SnowflakeTree,
} from '../../packages/protocols/src/snow/snowflake-tree.ts'

const driver = join(import.meta.dirname, '../../node_modules/.cache/oracles/snow')

export const isInstalled = () => existsSync(driver)

/** Builds the driver, which needs Go. */
export function install(): void {
  execFileSync('go', ['build', '-o', driver, '.'], {
    cwd: join(import.meta.dirname, 'snow'),
    stdio: 'inherit',
  })
}

type Step = { readonly add: string } | { readonly votes: { readonly [id: string]: number } }

interface Case {
  readonly rule: 'snowflake' | 'snowball' | 'tree'
  readonly parameters: Record<'k' | 'alphaPreference' | 'alphaConfidence' | 'beta', number>
  readonly first: string
  readonly steps: readonly Step[]
}

interface Outcome {
  readonly preference: string | undefined
  readonly finalised: boolean
}

const idOf = { red: '00'.repeat(32), blue: 'ff'.repeat(32) } as const

/** The votes lean to a favourite that changes now and then, so polls succeed, fail and change sides. */
function randomCase(random: Random): Case {
  const rule = random.pick(['snowflake', 'snowball', 'tree'] as const)
  const k = random.pick([1, 3, 5, 20])
  const alphaPreference = (k >> 1) + 1 + random.below(Math.ceil(k / 4))
  const alphaConfidence = alphaPreference + random.below(1 + ((k - alphaPreference) >> 1))
  const parameters = { k, alphaPreference, alphaConfidence, beta: 1 + random.below(12) }
  // Ids differ in few bits, so that they share prefixes of many lengths.
  const randomId = () =>
    toHex(Uint8Array.from({ length: 32 }, (_, i) => (i % 10 === 1 ? random.below(256) & 0x31 : 0)))
  const ids = rule === 'tree' ? [randomId()] : [idOf.red, idOf.blue]
  const steps: Step[] = rule === 'tree' ? [] : [{ add: idOf.blue }]
  let favourite = random.pick(ids)
  while (steps.length < 100) {
    const id = randomId()
    if (rule === 'tree' && !ids.includes(id) && random.bernoulli(ids.length < 3 ? 0.6 : 0.1)) {
      ids.push(id)
      steps.push({ add: id })
      continue
    }
    if (random.bernoulli(0.25)) favourite = random.pick(ids)
    const loyalty = random.pick([0, 0.5, 0.9])
    const votes: { [id: string]: number } = {}
    for (let i = random.bernoulli(0.2) ? random.below(k + 1) : 0; i < k; i++) {
      const choice = random.bernoulli(loyalty) ? favourite : random.pick(ids)
      votes[choice] = (votes[choice] ?? 0) + 1
    }
    steps.push({ votes })
  }
  return { rule, parameters, first: ids[0] as string, steps }
}

/** Returns a function that takes the next step of a case with our rule. */
function ourRule(
  { rule, parameters, first }: Case,
  Node: typeof Snowball,
): (step: Step) => Outcome {
  const values = parameterValues(Node.schema.parameters, {
    ...parameters,
    rule: rule === 'snowball' ? rules.snowball : rules.snowflake,
  })
  if (rule === 'tree') {
    const tree = SnowflakeTree.initial()
    addChoice(tree, first)
    return (step) => {
      if ('add' in step) addChoice(tree, step.add)
      else recordVotes(tree, new Map(Object.entries(step.votes)), values)
      return { preference: preferenceOf(tree), finalised: isFinalised(tree) }
    }
  }
  const node = new Node({ persist: () => 0, output() {} } as never, values)
  node.prefer('red')
  return (step) => {
    if ('votes' in step) {
      const [red = 0, blue = 0] = [step.votes[idOf.red], step.votes[idOf.blue]]
      node.recordPoll(red > blue ? 'red' : 'blue', Math.max(red, blue))
    }
    return { preference: idOf[node.preference as 'red' | 'blue'], finalised: node.isDecided }
  }
}

const casesOf = (count: number) =>
  Array.from({ length: count }, (_, seed) => randomCase(new Random(seed + 1)))

/** Our outcome after each step of the cases of these many seeds. Like the driver, it ends a case at its decision. */
export function ourOutcomes(count: number): Outcome[][] {
  return casesOf(count).map((one) => {
    const take = ourRule(one, Snowball)
    const outcomes: Outcome[] = []
    for (const step of one.steps) if (!outcomes.at(-1)?.finalised) outcomes.push(take(step))
    return outcomes
  })
}

/** Avalanchego's outcome after each step of the cases of these many seeds. */
export function outcomesOfAvalanchego(count: number): Outcome[][] {
  const input = casesOf(count)
    .map((one) => JSON.stringify(one))
    .join('\n')
  return execFileSync(driver, { input, encoding: 'utf8', maxBuffer: 2 ** 30 })
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
}

/** Compares the cases of these many seeds. `Node` may be a planted bug. */
export function compareWithAvalanchego(count: number, Node = Snowball) {
  const outcomes = outcomesOfAvalanchego(count)
  const result = { steps: 0, finalised: 0, differences: [] as string[] }
  for (const [index, one] of casesOf(count).entries()) {
    const theirs = outcomes[index] as Outcome[]
    const take = ourRule(one, Node)
    const differing = theirs.findIndex(
      (outcome, i) => JSON.stringify(take(one.steps[i] as Step)) !== JSON.stringify(outcome),
    )
    if (differing >= 0)
      result.differences.push(`seed ${index + 1} (${one.rule}) differs at step ${differing + 1}`)
    result.steps += theirs.length
    if (theirs.at(-1)?.finalised) result.finalised += 1
  }
  return result
}
