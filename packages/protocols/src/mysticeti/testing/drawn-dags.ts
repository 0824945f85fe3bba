import type { NodeId, Random } from '@quorate/protocol-api'
import { blocksOf, type Dag, historyOf, insertSorted, referenceTo } from '../dag.ts'
import { Block } from '../mysticeti.messages.ts'

/** An unsigned block. `copy` tells an equivocator's blocks apart. */
function blockOf(author: NodeId, round: number, parents: readonly Block[], copy: number): Block {
  const references = parents.map(referenceTo).sort((left, right) => left.author - right.author)
  const id = Uint8Array.of(round, author, copy)
  return Block({ id, author, round, references, requests: [], signature: new Uint8Array(0) })
}

function dagOf(blocks: Iterable<Block>): Map<number, Block[]> {
  const dag = new Map<number, Block[]>()
  for (const block of blocks) {
    if (!dag.has(block.round)) dag.set(block.round, [])
    insertSorted(dag.get(block.round) as Block[], block)
  }
  return dag
}

/**
 * A DAG of the four authors a to d, with one text for each round from 1. `a:bcd` is a block of a that refers to the
 * last round's blocks of b, c and d. A capital letter is an equivocator's second block. `*` is a full round.
 */
export function drawDag(...rounds: string[]): Dag {
  const blocks: Block[] = []
  let previous = new Map<string, Block>()
  for (const [index, text] of rounds.entries()) {
    const current = new Map<string, Block>()
    for (const entry of (text === '*' ? 'a:abcd b:abcd c:abcd d:abcd' : text).split(' ')) {
      const [name = '', parents = ''] = entry.split(':')
      const at = 'abcdABCD'.indexOf(name)
      const cited = parents.split('').flatMap((parent) => previous.get(parent) ?? [])
      current.set(name, blockOf(at % 4, index + 1, cited, at >> 2))
    }
    for (const block of current.values()) blocks.push(block)
    previous = current
  }
  return dagOf(blocks)
}

/** A valid DAG, in which the first f nodes sign up to three blocks per round and most blocks have few parents. */
export function randomDag(random: Random, nodes: number, rounds: number): Dag {
  const faulty = Math.ceil(nodes / 3) - 1
  const dag = new Map<number, Block[]>()
  for (let round = 1; round <= rounds; round += 1) {
    const blocks: Block[] = []
    for (let author = 0; author < nodes; author += 1) {
      const copies = author < faulty ? 1 + random.below(3) : 1
      for (let copy = 0; copy < copies; copy += 1) {
        const wanted = round === 1 ? 0 : nodes - (random.bernoulli(0.8) ? faulty : 0)
        const parents = new Map<NodeId, Block>()
        while (parents.size < wanted) {
          const parent = random.pick(blocksOf(dag, round - 1))
          parents.set(parent.author, parent)
        }
        blocks.push(blockOf(author, round, [...parents.values()], copy))
      }
    }
    dag.set(round, blocks)
  }
  return dag
}

/** What one node might hold of a DAG: some of its blocks up to a round, each with its history. */
export function randomView(random: Random, dag: Dag): Dag {
  const top = 3 + random.below(dag.size - 2)
  const latest = [top, top - 1].flatMap((round) => blocksOf(dag, round))
  const held = latest.filter(() => random.bernoulli(0.7))
  return dagOf(new Set(held.flatMap((block) => historyOf(dag, block, () => true))))
}
