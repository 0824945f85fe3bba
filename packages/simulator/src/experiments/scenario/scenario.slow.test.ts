import { existsSync, readFileSync } from 'node:fs'
import { Ajv2020 } from 'ajv/dist/2020.js'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { type Scenario, ScenarioError, scenarioFrom, scenarioSchema } from './scenario.ts'
import { scenarioFileSchema } from './scenario-file-schema.ts'

const validate = new Ajv2020({ strict: true, strictTypes: false }).compile(scenarioSchema)

/** Any JSON value, with a bias towards nearly valid ones. */
const anything = fc.oneof(
  fc.jsonValue({ maxDepth: 2 }),
  fc.constantFrom(0, -1, 1, 2.5, -0, 10_000, 10_001, 2 ** 53 - 1, 2 ** 53, 1e300, '', 'raft', '5s'),
  fc.constantFrom([], ['heal@5s'], [1], [-1], [null], {}, { a: 1 }, { a: '1' }, true, null),
  fc.constantFrom('held', 'key-value', 'encoded', { verdict: 'held' }, [{ event: 1, fault: 'x' }]),
)

/** A valid value for each setting. */
const right: { readonly [name in keyof Scenario]-?: fc.Arbitrary<unknown> } = {
  version: fc.constantFrom(1, 2),
  protocol: fc.constantFrom('raft', 'nakamoto'),
  title: fc.string(),
  seed: fc.maxSafeNat(),
  nodes: fc.integer({ min: 1, max: 10_000 }),
  network: fc.oneof(fc.string(), fc.dictionary(fc.string(), fc.jsonValue())),
  regions: fc.oneof(fc.string(), fc.dictionary(fc.string(), fc.nat())),
  bandwidth: fc.string(),
  requestSize: fc.string(),
  synchrony: fc.string(),
  faults: fc.array(fc.string()),
  requests: fc.array(fc.string()),
  commands: fc.array(fc.string()),
  properties: fc.array(fc.string()),
  variedRequests: fc.boolean(),
  chaos: fc.boolean(),
  randomFaults: fc.string(),
  chaosDuplicates: fc.boolean(),
  inexactClocks: fc.boolean(),
  nonceInText: fc.boolean(),
  nodeStart: fc.constantFrom('after-faults', 'before-faults'),
  byzantine: fc.array(fc.string()),
  allowExcessFaults: fc.boolean(),
  reads: fc.double({ min: 0, max: 1, noNaN: true }),
  for: fc.string(),
  until: fc.integer({ min: 1 }),
  workload: fc.constantFrom('key-value', 'payments', 'none'),
  clients: fc.nat(10_000),
  thinkTime: fc.string(),
  rate: fc.double({ min: 0.001, max: 1_000_000, noNaN: true }),
  parameters: fc.dictionary(fc.string(), fc.double({ noNaN: true, noDefaultInfinity: true })),
  passing: fc.constantFrom('reference', 'frozen', 'encoded'),
  disk: fc.string(),
  hashPower: fc.array(fc.double({ min: 0, max: 1e9, noNaN: true })),
  stakes: fc.array(fc.nat()),
  awaits: fc.constantFrom('included', 'final'),
  membershipChanges: fc.boolean(),
  interventions: fc.array(fc.record({ event: fc.nat(), fault: fc.string() })),
  steps: fc.array(fc.string()),
  expect: fc.record(
    { verdict: fc.constantFrom('held', 'violated', 'inconclusive'), property: fc.string() },
    { requiredKeys: ['verdict'] },
  ),
  $schema: fc.string(),
}
const scenario = fc.record(right, { requiredKeys: ['protocol'] })

/** Replaces the part of a value at a path. Each step of the path is taken modulo the number of children. */
function changed(value: unknown, path: readonly number[], into: unknown): unknown {
  const [step, ...rest] = path
  if (step === undefined || typeof value !== 'object' || value === null) return into
  const keys = Object.keys(value)
  if (keys.length === 0) return into
  const key = keys[step % keys.length] as string
  const copy: { [key: string]: unknown } & unknown[] = structuredClone(value) as never
  copy[key as never] = changed(copy[key as never], rest, into) as never
  return copy
}

const isScenario = (data: unknown): boolean => {
  try {
    expect(scenarioFrom(data)).toBe(data)
    return true
  } catch (error) {
    expect(error).toBeInstanceOf(ScenarioError)
    return false
  }
}

test('every valid scenario passes, by our own rules and by the JSON Schema', () => {
  fc.assert(
    fc.property(scenario, (data) => {
      expect(isScenario(data)).toBe(true)
      expect(validate(data), JSON.stringify(validate.errors)).toBe(true)
    }),
  )
})

test('our own rules and the JSON Schema agree on data that is almost a scenario', () => {
  const path = fc.array(fc.nat(), { maxLength: 4 })
  const nearly = fc.tuple(scenario, path, anything).map(([...of]) => changed(...of))
  const extended = fc
    .tuple(scenario, fc.oneof(fc.string(), fc.constantFrom('__proto__', 'toString')), anything)
    .map(([data, name, value]) => ({
      ...data,
      ...JSON.parse(`{${JSON.stringify(name)}:0}`),
      [name]: value,
    }))
  const verdicts = new Set<boolean>()
  fc.assert(
    fc.property(fc.oneof(nearly, extended, anything), (data) => {
      const valid = validate(data)
      verdicts.add(valid)
      expect(isScenario(data), JSON.stringify(data)).toBe(valid)
    }),
    { numRuns: 2_000 },
  )
  expect(verdicts.size).toBe(2)
})

test('the copy of the schema in docs is up to date', () => {
  const path = new URL('../../../../../docs/scenario.schema.json', import.meta.url)
  const advice = 'run npx node scripts/write-scenario-schema.ts'
  expect(existsSync(path), advice).toBe(true)
  const copy: unknown = JSON.parse(readFileSync(path, 'utf8'))
  expect(copy, advice).toEqual(JSON.parse(JSON.stringify(scenarioFileSchema)))
})

test('the published schema accepts the kinds of random fault as a text or as a list', () => {
  const validateFile = new Ajv2020({ strict: true, strictTypes: false }).compile(scenarioFileSchema)
  const values = ['crash,partition', ['crash', 'partition'], [1]]
  expect(values.map((randomFaults) => validateFile({ randomFaults }))).toEqual([true, true, false])
})

test('the published schema accepts the settings of compare, which a run refuses by name', () => {
  const validateFile = new Ajv2020({ strict: true, strictTypes: false }).compile(scenarioFileSchema)
  const file = {
    place: 5,
    candidates: ['Tokyo', 'Osaka'],
    'clients-in': { Tokyo: 3 },
    zones: { Japan: ['Tokyo', 'Osaka'] },
    nonVoters: 'Sydney=1',
    'read-from': 'lease',
    'request-size': '4kB',
  }
  expect([validateFile(file), validateFile({ ...file, place: 'five' })]).toEqual([true, false])
  expect(() => scenarioFrom(file)).toThrow("only quorate compare uses 'place', 'candidates'")
})
