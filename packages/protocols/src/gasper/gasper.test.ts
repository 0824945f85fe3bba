import { parameterValues, Random } from '@quorate/protocol-api'
import { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import type { ScriptedHost } from '@quorate/simulator/simulation/scripted/scripted-host'
import {
  type MessageInFlight,
  ScriptedNodes,
} from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { describe, expect, test } from 'vitest'
import { genesisState, Validator } from './beacon-state.ts'
import { Duties } from './duties.ts'
import {
  Attestation,
  AttesterSlashing,
  Block,
  type BlockContent,
  Checkpoint,
  GasperMessage,
  type GasperRecord,
} from './gasper.messages.ts'
import { checkGasperParameters, gasperParameters } from './gasper.parameters.ts'
import { Gasper } from './gasper.ts'
import { signAttestation, signBlock } from './signatures.ts'
import { range } from './testing/scripted-store.ts'

type Timer = 'slot' | 'attestation'

/** Node i proposes in the slots i modulo 4. It has the validators 4i to 4i + 3, and 4i + j attests in the slots j. */
class Network extends ScriptedNodes<Gasper, GasperMessage, GasperRecord, Timer> {
  readonly signatures = new IdealSignatures(new Random(1))

  constructor() {
    super({ nodes: 4, messages: GasperMessage, autoSync: true })
    for (const id of this.nodes) this.boot(id)
  }

  protected create(host: ScriptedHost<Gasper, GasperMessage, GasperRecord, Timer>): Gasper {
    const given = { validators: 16, slotsPerEpoch: 4, shuffleSeed: 0, maxBlocksPerReply: 4 }
    return new Gasper(host, parameterValues(gasperParameters, given))
  }

  /** Runs until a number of slots since genesis. The messages that do not pass are lost. */
  runUntil(
    slots: number,
    passes: (sent: MessageInFlight<GasperMessage>) => boolean = () => true,
  ): this {
    const end = slots * 12_000_000
    for (let next = this.nextTimer(end); next; next = this.nextTimer(end)) {
      this.now = next.at
      this.timeout(next.node, next.timer)
      this.deliverAll(passes)
      this.drop()
    }
    this.now = end
    return this
  }

  restart(id: number): void {
    this.crash(id)
    this.boot(id)
  }

  /** A block of node 1 for slot 1. */
  blockWith(change: Partial<BlockContent>, signer = 1): Block {
    const node = this.node(signer)
    return signBlock(node, {
      ...node.buildBlock(1, 4, node.entryOf(node.activeChain[0] as string)),
      ...change,
    })
  }

  /** A vote of node 1 for its head. */
  voteWith(change: Partial<Attestation>, validators = [4]): Attestation {
    const node = this.node(1)
    return signAttestation(
      node,
      { ...node.attestationData(0, node.headState), ...change },
      validators,
    )
  }

  /** Hands node 0 a message from node 1. */
  give(message: GasperMessage): Gasper {
    this.hand({ from: 1, to: 0, message })
    return this.node(0)
  }
}

const nothing = () => false
const withoutNode0 = ({ from, to }: MessageInFlight<unknown>) => from !== 0 && to !== 0

describe('a validator', () => {
  test('attests as soon as the slot’s block arrives, or else a third into the slot', () => {
    expect(new Network().runUntil(1).node(0).nextAttestationSlot).toBe(2)
    const isolated = new Network().runUntil(1.33, nothing)
    expect(isolated.node(0).nextAttestationSlot).toBe(1)
    expect(isolated.runUntil(1.34, nothing).node(0).nextAttestationSlot).toBe(2)
  })

  test('proposes a block with exactly the votes that its chain lacks', () => {
    const node = new Network().runUntil(1.9).runUntil(2.9, nothing).runUntil(3).node(3)
    const votes = node.blockOf(node.head)?.attestations.map(({ validators }) => validators[0])
    expect(votes).toEqual([1, 5, 9, 13, 14])
  })

  test('signs nothing again after a restart in the same slot', () => {
    const network = new Network().runUntil(1.5)
    network.restart(1)
    network.timeout(1, 'attestation')
    expect(network.inFlight).toEqual([])
  })

  test('does not attest with an older source than before, which could be a surround vote', () => {
    const network = new Network().runUntil(0.5)
    network.step(0, (node) => node.recordAttestation(0, 1))
    expect(network.runUntil(1.5).node(0).nextAttestationSlot).toBe(1)
  })

  test('finalises a checkpoint after two epochs, prunes its store, and recovers both from its disk', () => {
    const network = new Network().runUntil(20.5)
    const { head } = network.node(0)
    network.restart(0)
    const node = network.node(0)
    expect([node.head, node.finalized.epoch, node.finalisedHeight]).toEqual([head, 3, 12])
    expect([node.blocks.size, node.database.size]).toEqual([9, 20])
  })

  test('forgets votes that no block can include any more', () => {
    const network = new Network()
    network.give({ kind: 'attestation', attestation: network.voteWith({ head: 'unknown' }) })
    const { attestationPool, queuedAttestations } = network.runUntil(8, nothing).node(0)
    expect([...attestationPool.keys()]).toEqual([4, 5, 6, 7, 8])
    expect(queuedAttestations.map(({ slot }) => slot)).toEqual([8])
  })

  test('counts a vote that arrives in the last slot in which it is valid', () => {
    const network = new Network().runUntil(7.9, nothing)
    network.give({ kind: 'attestation', attestation: new Network().voteWith({}) })
    expect(network.runUntil(8, nothing).node(0).latestMessages[4]?.slot).toBe(0)
  })
})

describe('a node refuses', () => {
  const signature = new Uint8Array(12)
  const far = Checkpoint({ epoch: 0, root: 'f'.repeat(17) })
  const votes: [string, (network: Network) => Attestation][] = [
    ['a wrong signature', (network) => Attestation({ ...network.voteWith({}), signature })],
    ['no validators', (network) => network.voteWith({}, [])],
    ['a validator of another committee', (network) => network.voteWith({}, [5])],
    ['a validator of another node', (network) => network.voteWith({}, [4, 8])],
    ['a validator twice', (network) => network.voteWith({}, [4, 4])],
    ['an unknown validator', (network) => network.voteWith({}, [16])],
    ['an oversized root', (network) => network.voteWith({ target: far })],
  ]

  test.each(votes)('an attestation with %s, also inside a block or evidence', (_, make) => {
    const network = new Network().runUntil(1, nothing)
    const attestation = make(network)
    const evidence = AttesterSlashing({
      first: network.voteWith({ head: 'other' }),
      second: attestation,
    })
    network.give({ kind: 'attestation', attestation })
    network.give({ kind: 'block', block: network.blockWith({ attestations: [attestation] }) })
    const node = network.give({
      kind: 'block',
      block: network.blockWith({ attesterSlashings: [evidence] }),
    })
    expect([node.queuedAttestations, node.database.size]).toEqual([[], 0])
  })

  test.each<[string, (network: Network) => Block, number]>([
    ['nothing wrong', (network) => network.blockWith({}), 1],
    ['a wrong signature', (network) => network.blockWith({}, 2), 0],
    [
      'another content than was hashed',
      (network) => Block({ ...network.blockWith({}), graffiti: 1 }),
      0,
    ],
    ['another slot’s proposer', (network) => network.blockWith({ proposer: 8 }, 2), 0],
    ['a wrong height', (network) => network.blockWith({ height: 2 }), 0],
    [
      'too many transactions',
      (network) => network.blockWith({ transactions: range(0, 257).map(() => signature) }),
      0,
    ],
  ])('a gossiped or fetched block only if it is invalid: %s', (_, make, accepted) => {
    for (const isFetched of [false, true]) {
      const network = new Network().runUntil(1, nothing)
      const block = make(network)
      const node = network.give(
        isFetched ? { kind: 'blocks', blocks: [block] } : { kind: 'block', block },
      )
      expect(node.database.size).toBe(accepted)
    }
  })

  test('to keep more than a few blocks or votes of one slot from a peer', () => {
    const network = new Network().runUntil(1, nothing)
    for (const graffiti of range(0, 20)) {
      network.give({ kind: 'block', block: network.blockWith({ graffiti }) })
      network.give({ kind: 'attestation', attestation: network.voteWith({ head: `${graffiti}` }) })
      network.give({
        kind: 'attestation',
        attestation: network.voteWith({ slot: 4 * (graffiti + 1) }),
      })
    }
    const { database, attestationPool } = network.node(0)
    expect(database.size).toBe(5)
    expect(
      [...attestationPool.values()].flat().filter(({ validators }) => validators[0] === 4),
    ).toHaveLength(2)
  })
})

describe('evidence', () => {
  const slashedAt = (network: Network) =>
    network.node(2).headState.validators.flatMap(({ slashed }, index) => (slashed ? [index] : []))

  test('of a double vote reaches the chain, and through it every fork choice', () => {
    const network = new Network().runUntil(1.5)
    network.give({ kind: 'attestation', attestation: network.voteWith({}) })
    expect(slashedAt(network.runUntil(9))).toEqual([4])
    expect([...network.node(3).equivocatingIndices]).toEqual([4])
  })

  test('of two blocks for one slot reaches the chain, and the proposer’s later slots stay empty', () => {
    const network = new Network().runUntil(1.5)
    network.give({ kind: 'block', block: network.blockWith({ graffiti: 1 }) })
    expect(slashedAt(network.runUntil(5.5))).toEqual([4])
    expect(network.node(2).blocksBySlot.has(5)).toBe(false)
  })
})

describe('catching up', () => {
  test('a node fetches a long branch in several requests, past its peers’ finalised checkpoint', () => {
    const network = new Network().runUntil(40.5, withoutNode0)
    expect(network.node(1).finalized.epoch).toBeGreaterThan(4)
    network.runUntil(41.5)
    expect(network.node(0).activeChain).toEqual(network.node(1).activeChain)
    expect(network.node(0).database.size).toBe(network.node(1).database.size)
  })

  test('a node fetches a block that it knows only from votes', () => {
    const network = new Network().runUntil(
      2,
      ({ to, message }) => to !== 0 || message.kind !== 'block',
    )
    expect(network.node(0).blocksBySlot.has(1)).toBe(true)
  })

  test('a block that arrives before its slot waits for it', () => {
    const network = new Network().runUntil(0.9)
    const block = network.blockWith({})
    expect(network.give({ kind: 'block', block }).blocks.has(block.id)).toBe(false)
    expect(network.runUntil(1, nothing).node(0).proposerBoostRoot).toBe(block.id)
  })
})

describe('duties', () => {
  const parameters = parameterValues(gasperParameters, { validators: 50 })
  const duties = new Duties(parameters, [3, 0, 2])

  test('validators belong to the nodes in proportion to their stakes', () => {
    expect([0, 29, 30, 49, 50].map((index) => duties.ownerOf(index))).toEqual([0, 0, 2, 2, -1])
  })

  test('every validator attests once per epoch, in another order each time', () => {
    const orderIn = (epoch: number) =>
      range(8 * epoch, 8 * epoch + 8).flatMap((slot) =>
        [0, 1, 2].flatMap((node) => duties.committeeAt(slot, node)),
      )
    expect(orderIn(1).sort((left, right) => left - right)).toEqual(range(0, 50))
    expect(orderIn(1)).not.toEqual(orderIn(2))
  })

  test('proposers are drawn in proportion to their effective balances', () => {
    const full = genesisState('', 1).validators[0] as Validator
    const exited = Validator({ ...full, exitEpoch: 0 })
    const validators = [
      full,
      Validator({ ...full, effectiveBalance: full.effectiveBalance / 2 }),
      exited,
    ]
    const drawn = range(0, 6_000).map((slot) => duties.proposerAt(slot, validators))
    const thousands = [0, 1, 2].map((index) =>
      Math.round(drawn.filter((one) => one === index).length / 1_000),
    )
    expect(thousands).toEqual([4, 2, 0])
    expect(duties.proposerAt(1, [exited])).toBeUndefined()
  })

  test('there must be a validator for every node', () => {
    expect(() => checkGasperParameters({ validators: 3 }, 4)).toThrow(
      'validators is 3, but 4 nodes need at least 4',
    )
  })
})
