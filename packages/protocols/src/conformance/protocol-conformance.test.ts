import { type AnyNodeClass, immutable, machine, natural, union } from '@quorate/protocol-api'
import { describe, expect, it } from 'vitest'
import {
  Census,
  type CensusMessage,
  type CensusRecord,
  census,
  censusParameters,
  censusSchema,
  censusUnderTest,
} from './testing/census.declaration.ts'
import { protocolConformance } from './testing/protocol-conformance.ts'
import type { Effort, ProtocolUnderTest } from './testing/protocol-under-test.ts'

const effort: Effort = {
  seeds: [1, 2],
  encodedSeeds: [1],
  watchedEvents: 300,
  hostileInputs: 3_000,
}

describe('the suite passes a protocol that', () => {
  for (const { name, run } of protocolConformance(censusUnderTest(), effort)) it(name, run)
})

/** Runs one test of the suite, and returns its failure. */
function failureOf(title: string, under: ProtocolUnderTest): string | undefined {
  const test = protocolConformance(under, effort).find(({ name }) => name === title)
  if (!test) throw new Error(`the suite has no test '${title}'`)
  try {
    test.run()
    return undefined
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
}

const sameRuns =
  'derives its durable fields from its records, and runs the same by reference, frozen and encoded'
const decodes = 'decodes hostile bytes to a DecodeError or to what encodes to the same bytes'

describe('the suite detects a protocol that', () => {
  it('changes a durable field without a record', () => {
    class Forgetful extends Census {
      override timeout(timer: 'period'): void {
        super.timeout(timer)
        this.counted += 1
      }
    }
    expect(failureOf(sameRuns, censusUnderTest({}, Forgetful))).toMatch(
      /durable fields match the records: node \d changed counted without a record/,
    )
  })

  it('changes a message that it received', () => {
    class Scribbler extends Census {
      override receive(from: number, message: CensusMessage): void {
        super.receive(from, message)
        ;(message.counted as number[])[0] = 0
      }
    }
    expect(failureOf(sameRuns, censusUnderTest({}, Scribbler))).toMatch(
      /messages frozen: assertion: .*read only/,
    )
  })

  it('changes a record that it has persisted', () => {
    class Rewriter extends Census {
      override count(): void {
        const record: { kind: 'count'; counted: number } = {
          kind: 'count',
          counted: this.counted + 1,
        }
        this.record(record as CensusRecord)
        record.counted = 0
      }
    }
    expect(failureOf(sameRuns, censusUnderTest({}, Rewriter))).toMatch(/read only/)
  })

  it('sends a message that does not survive a codec round trip', () => {
    const rounded = immutable<number>({
      ...natural,
      name: 'rounded',
      write: (writer, value) => writer.natural(value - (value % 2)),
    })
    class Rounded extends machine({
      ...censusSchema,
      message: union({ count: { counted: rounded } }),
    }) {
      start(): void {
        this.host.setTimer('period', 50_000)
      }
      receive(from: number, message: { readonly counted: number }): void {
        this.heard.set(from, message.counted)
      }
      timeout(): void {
        this.host.setTimer('period', 50_000)
        this.record({ kind: 'count', counted: this.counted + 1 })
        this.broadcast({ kind: 'count', counted: this.counted })
      }
      propose(): void {}
      apply(record: CensusRecord): void {
        this.counted = record.counted
      }
    }
    const under = censusUnderTest({ roleOf: () => 'idle' }, Rounded)
    expect(failureOf(sameRuns, under)).toMatch(/the schema does not declare message.counted/)
  })

  it('decodes bytes that are not the encoding of any message', () => {
    const rounded = immutable<number>({
      ...natural,
      name: 'rounded',
      read: (reader) => {
        const value = natural.read(reader)
        return value - (value % 2)
      },
    })
    class Rounded extends machine({
      ...censusSchema,
      message: union({ count: { counted: rounded } }),
    }) {
      start(): void {
        this.host.setTimer('period', 50_000)
      }
      receive(from: number, message: { readonly counted: number }): void {
        this.heard.set(from, message.counted)
      }
      timeout(): void {
        this.host.setTimer('period', 50_000)
        this.record({ kind: 'count', counted: this.counted + 1 })
        this.broadcast({ kind: 'count', counted: this.counted * 2 })
      }
      propose(): void {}
      apply(record: CensusRecord): void {
        this.counted = record.counted
      }
    }
    const under = censusUnderTest({ roleOf: () => 'idle' }, Rounded)
    expect(failureOf(decodes, under)).toMatch(/is encoded again as/)
  })

  it('has a decoder that throws the wrong type of error', () => {
    const fragile = immutable<number>({
      ...natural,
      name: 'fragile',
      read: (reader) => {
        const value = reader.natural()
        if (value > 1_000) throw new RangeError('too many')
        return value
      },
    })
    class Fragile extends (machine({
      ...censusSchema,
      record: union({ count: { counted: fragile } }),
    }) as unknown as typeof Census) {}
    Object.defineProperties(Fragile.prototype, methodsOf(Census))
    expect(failureOf(decodes, censusUnderTest({}, Fragile))).toMatch(/RangeError: too many/)
  })

  it('draws random numbers that do not come from the seed', () => {
    class Gambler extends Census {
      override remark(): string {
        return `${Math.random()}`
      }
    }
    expect(
      failureOf('is deterministic, and differs between seeds', censusUnderTest({}, Gambler)),
    ).toMatch(/the traces of the same seeds/)
  })

  it('keeps something in its state that is not plain data', () => {
    class Hider extends Census {
      override start(): void {
        super.start()
        Object.assign(this.heard, { secret: 1 })
        this.heard.set(-1, 5)
      }
    }
    const under = censusUnderTest({}, Hider)
    expect(
      failureOf(
        'has a state of plain data, which can be copied, encoded, hashed and displayed',
        under,
      ),
    ).toMatch(/cannot encode -1/)
  })

  it('sends to an unknown node', () => {
    class Echo extends Census {
      override count(): void {
        super.count()
        this.host.send(99, { kind: 'count', counted: [], remark: '' })
      }
    }
    expect(failureOf('sends only to known nodes', censusUnderTest({}, Echo))).toMatch(
      /no node 99|unknown node/,
    )
  })

  it('never persists anything', () => {
    class Careless extends Census {
      override count(): void {
        this.broadcast({ kind: 'count', counted: [1], remark: '' })
      }
    }
    expect(
      failureOf(
        'writes records, crashes and restarts in these runs',
        censusUnderTest({}, Careless),
      ),
    ).toBe('nothing was recorded')
  })

  it('has an undeclared role, or a caption that is not exactly one sentence', () => {
    const captionTest = 'has a role and a one-sentence caption in every state'
    const failure = (changes: Parameters<typeof censusUnderTest>[0]): string | undefined =>
      failureOf(captionTest, censusUnderTest(changes))
    expect(failure({ roleOf: () => 'king' })).toMatch(/is a 'king', which is not a declared role/)
    for (const told of ['', 'no capital.', 'No end', 'Two. Sentences.', 'A\nline.']) {
      expect(failure({ narrate: () => told })).toMatch(/not one sentence/)
    }
    let looks = 0
    const meddling = (nodes: ReadonlyMap<number, unknown>): string => {
      looks += 1
      for (const node of nodes.values()) (node as Census).heard.set(9, looks)
      return 'All is well.'
    }
    expect(failure({ narrate: meddling })).toMatch(/states after they were inspected/)
  })

  it('has an invalid declaration', () => {
    const twice = [census.mutants[0], census.mutants[0]] as never
    const wrong: { readonly [test: string]: Parameters<typeof censusUnderTest>[0][] } = {
      'describes itself': [{ name: 'The Census' }, { summary: 'No sentence' }, { faults: '' }],
      'declares how many faults it tolerates': [
        { resilience: { bound: 'n > f', maximumFaulty: (nodes) => nodes + 1 } },
        { resilience: { bound: 'n > f', maximumFaulty: (nodes) => 5 - nodes } },
        { resilience: { bound: 'n > f', maximumFaulty: () => 0 } },
        { defaultNodes: 0 },
      ],
      'declares its roles, including the leader': [
        { leader: 'king' },
        { roles: [] },
        { roles: ['idle', 'idle', 'counting'] },
      ],
      'declares parameters whose defaults are in range': [
        { node: classWith({ periodMs: { ...censusParameters.periodMs, initial: 0 } }) },
        { node: classWith({ periodMs: { ...censusParameters.periodMs, what: '' } }) },
      ],
      'builds requests that its codec can encode': [
        { requests: { write: () => ({ kind: 'write' }) } },
      ],
      'has uniquely named properties, with new checkers for every run': [
        { checkers: () => [oneChecker] },
        { checkers: () => [{ ...oneChecker }, { ...oneChecker }] },
        { narrate: () => '' },
      ],
      'has planted bugs, each of which breaks a property that is checked': [
        { mutants: twice },
        { mutants: [{ name: 'x', bug: 'it is wrong', breaks: ['peace'], node: MutantCensus }] },
        { mutants: [{ name: 'x', bug: 'it is wrong', breaks: [], node: MutantCensus }] },
        { mutants: [{ name: 'x', bug: 'it is wrong', breaks: ['assertion'], node: Census }] },
      ],
    }
    for (const [test, all] of Object.entries(wrong)) {
      for (const changes of all) {
        expect(failureOf(test, censusUnderTest(changes))).toBeDefined()
      }
    }
  })
})

class MutantCensus extends Census {}

const oneChecker = { property: 'agreement', kind: 'safety', violation: undefined } as const

/** Returns the methods of a class, for copying into another class. */
function methodsOf(nodeClass: typeof Census): PropertyDescriptorMap {
  const { constructor: _, ...methods } = Object.getOwnPropertyDescriptors(nodeClass.prototype)
  return methods as unknown as PropertyDescriptorMap
}

function classWith(parameters: object): AnyNodeClass<never> {
  class Changed extends (machine({
    ...censusSchema,
    parameters: parameters as typeof censusParameters,
  }) as unknown as typeof Census) {}
  Object.defineProperties(Changed.prototype, methodsOf(Census))
  return Changed as unknown as AnyNodeClass<never>
}
