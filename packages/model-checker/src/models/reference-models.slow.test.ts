import { longUnless } from '@quorate/primitives/testing/long-tier'
import type { AnyNodeClass, NodeId } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import { describeStep, type ExploreOptions, explore, replay } from '../index.ts'
import { naiveModelCheck } from '../testing/naive-model-checker.ts'
import { AbdRegister } from './abd-register.ts'
import { PaxosRegister } from './paxos-register.ts'
import { referenceModels } from './reference-models.ts'
import { SingleCopyRegister } from './single-copy-register.ts'
import { TwoPhaseCommit } from './two-phase-commit.ts'

function modelOf(name: string) {
  const found = referenceModels.find((model) => model.name === name)
  if (!found) throw new Error(`no model ${name}`)
  return found
}

function broken(
  name: string,
  nodeClass: unknown,
  parameters: { readonly [name: string]: number } = {},
): ExploreOptions {
  return { ...modelOf(name).options(parameters), nodeClass: nodeClass as AnyNodeClass }
}

/** Returns the violation, and checks that replaying its path reproduces it. */
function violationOf(options: ExploreOptions) {
  const { violation } = explore(options)
  if (!violation) throw new Error('nothing was violated')
  expect(replay(options, violation.path).steps).toHaveLength(violation.path.length)
  return { ...violation, lines: violation.path.map(describeStep) }
}

describe('the state counts match the published ones', () => {
  for (const [name, parameters, uniqueStates] of [
    ['single-copy-register', {}, 93],
    ['abd-register', {}, 544],
    ['two-phase-commit', { managers: 3 }, 288],
    ['two-phase-commit', { managers: 5 }, 8_832],
    ['paxos-register', { clients: 2 }, 16_668],
    ['paxos-register', { clients: 3 }, 1_194_428],
  ] as const)
    test(
      `${name} with ${JSON.stringify(parameters)}: ${uniqueStates}`,
      longUnless(uniqueStates < 100_000),
      () => {
        const model = modelOf(name)
        expect(model.expectedStates(parameters)).toBe(uniqueStates)
        const result = explore(model.options(parameters))
        expect(result).toMatchObject({ verdict: 'held', complete: true, uniqueStates })
        for (const { depth } of result.sometimes) expect(depth).toBeGreaterThan(0)
      },
    )

  test('the shortest path to a value chosen by Paxos has eight deliveries', () => {
    const { sometimes } = explore(modelOf('paxos-register').options({ clients: 2 }))
    expect(sometimes).toEqual([{ property: 'a value is chosen', depth: 8 }])
  })

  test('the order of insertion into sets and maps makes no difference', () => {
    for (const name of ['abd-register', 'paxos-register'] as const) {
      const options = modelOf(name).options()
      const asTheyAre = explore(options)
      expect(explore({ ...options, containers: 'reversed' })).toEqual(asTheyAre)
    }
  })

  test.for([
    ['single-copy-register', SingleCopyRegister],
    ['abd-register', AbdRegister],
  ] as const)(
    '%s without a history: the state count matches a naive search',
    ([name, nodeClass]) => {
      const { history: _, sometimes: __, ...options } = modelOf(name).options()
      const naive = naiveModelCheck({
        nodeClass: nodeClass as AnyNodeClass,
        nodes: options.nodes,
        parameters: options.parameters ?? {},
        commands: [],
        timeouts: 0,
        crashes: 0,
        losses: 0,
        duplications: 0,
        blocks: 0,
        draws: [0],
        ignored: 'kept',
        disk: 'instant',
        positions: 'renewed',
        broken: () => false,
      })
      const { uniqueStates, generatedStates, depth } = naive
      expect(explore(options)).toMatchObject({ uniqueStates, generatedStates, depth })
    },
  )
})

/** Proposes its own value, ignoring accepted values. */
class PaxosOwnValue extends PaxosRegister {
  override proposalToMake() {
    return this.proposal as NonNullable<this['proposal']>
  }
}

/** Writes under the version that it has seen. */
class AbdOldVersion extends AbdRegister {
  override versionAbove({ sequence }: Parameters<AbdRegister['versionAbove']>[0]) {
    return { sequence, server: this.host.self }
  }
}

/** Always replies with its initial value. */
class Stale extends SingleCopyRegister {
  override receive(from: NodeId, message: Parameters<SingleCopyRegister['receive']>[1]): void {
    if (message.kind !== 'get') return super.receive(from, message)
    this.host.send(from, { kind: 'getOk', request: message.request, value: undefined })
  }
}

/** Commits although a participant may have aborted. */
class CommitsTooEarly extends TwoPhaseCommit {
  override start(): void {
    super.start()
    if (this.isTransactionManager) this.offer('commit')
  }
}

describe('a bug planted in a model is found with a shortest counterexample', () => {
  test('two servers, each of which holds its own copy', () => {
    const { property, message, lines } = violationOf(
      modelOf('single-copy-register').options({ servers: 2 }),
    )
    expect(property).toBe('linearizability')
    expect(message).toBe(
      "client 2's read returned nothing, which no order of the operations explains",
    )
    expect(lines).toEqual([
      'node 0 receives from 2: put {"request":2,"value":"A"}',
      'node 2 receives from 0: putOk {"request":2}',
      'node 1 receives from 2: get {"request":4}',
      'node 2 receives from 1: getOk {"request":4,"value":null}',
    ])
  })

  test.for([
    // A put and a get, each with its reply.
    ['a server that answers with what it held at first', 'single-copy-register', Stale, {}, 4],
    // As above, but each operation also has two phases of one request and one reply.
    ['a write under an old version', 'abd-register', AbdOldVersion, {}, 4 + 2 * 2 * 2],
    // Each put takes two phases and a reply. Then one server learns the other's decision, and the gets
    // follow.
    ['a value chosen is not taken over', 'paxos-register', PaxosOwnValue, {}, 2 * 6 + 1 + 2 * 2],
  ] as const)('%s', ([, name, nodeClass, parameters, steps]) => {
    const { property, path } = violationOf(broken(name, nodeClass, parameters))
    expect(property).toBe('linearizability')
    expect(path).toHaveLength(steps)
  })

  test('a commit before all participants have prepared', () => {
    const { property, message, lines } = violationOf(broken('two-phase-commit', CommitsTooEarly))
    expect(property).toBe('consistency')
    expect(message).toBe('node 0 has committed and node 1 has aborted')
    expect(lines).toEqual(["node 0's commit timer fires", "node 1's abort timer fires"])
  })
})

test('a search that runs out of memory reports it, along with what it visited', () => {
  const options = modelOf('paxos-register').options({ clients: 3 })
  const result = explore({ ...options, memoryBytes: 2 ** 26 })
  expect(result).toMatchObject({ verdict: 'inconclusive', complete: false, endedBy: 'memory' })
  expect(result.uniqueStates).toBeGreaterThan(100_000)
  expect(result.uniqueStates).toBeLessThan(1_194_428)
  expect(() => explore({ ...options, memoryBytes: 1 })).toThrow(
    '1 bytes of memory: must be at least 64000000',
  )
})

test('invalid parameters get a one-line error', () => {
  expect(() => modelOf('paxos-register').options({ nodes: 3 })).toThrow(
    "paxos-register: unknown parameter 'nodes': the parameters are servers, clients",
  )
  expect(() => modelOf('two-phase-commit').options({ managers: 0 })).toThrow(
    'two-phase-commit: managers is 0: it must be a whole number from 1 to 12',
  )
})
