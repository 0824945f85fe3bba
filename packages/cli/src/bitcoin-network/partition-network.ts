import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { NodeUnavailable } from '@quorate/bitcoin/network/network-errors'
import { readSide, writeSide } from '@quorate/bitcoin/network/partition-side'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError } from '@quorate/primitives/usage-error'
import { readInitialNodes } from '../bitcoin/initial-nodes-file.ts'
import type { LocalNetwork, LocalNode } from '../bitcoin/local-network.ts'
import { withStartErrors } from '../bitcoin/start-node.ts'
import { print } from '../service/connection.ts'
import { sidesIn, wordsOfSides } from '../service/partition-sides.ts'
import { refuseAmbiguity, withNetworkErrors } from './chosen-network.ts'
import { commandFor } from './command-text.ts'
import { namesOf, nodeByNumberOrName } from './node-names.ts'
import { noAnswer, pollMs, statusesOf } from './node-requests.ts'

interface Side {
  readonly members: readonly LocalNode[]
  /** Nodes talk to each other only if their tokens are equal. A joiner has none, so one side has none either. */
  readonly token: string | undefined
}

const timeoutMs = 60_000

/** `quorate chaos --partition`, or `--heal` if no partition is given. */
export function partitionNetwork(
  network: LocalNetwork,
  flags: { readonly partition?: string; readonly json?: boolean },
): Promise<void> {
  return withNetworkErrors(async () => {
    refuseAmbiguity(network)
    const { nodes, folder } = network
    refusePartOfFolder(network)
    const sides = flags.partition === undefined ? [] : sidesOf(network, flags.partition)
    if (!(await statusesOf(nodes)).some(Boolean)) throw noAnswer(network, nodes)
    const wasPartitioned = nodes.some(({ directory }) => readSide(directory))
    await withStartErrors(folder, () => enforce(nodes, sides))
    const described = sides.map(({ members, token }) => ({
      nodes: members.map((node) => nodes.indexOf(node)),
      names: members.map(({ name }) => name),
      hasJoiners: token === undefined,
    }))
    const lines = [
      `The network is partitioned into ${sides.length} sides:`,
      ...sides.map(
        ({ members, token }) =>
          `  ${namesOf(members)}${token ? '' : ', and any other node that has joined or joins now'}`,
      ),
      '',
      'To reach one side, give submit or get one of its nodes with --node.',
      `Heal the partition: ${commandFor(folder, 'chaos', '--heal')}`,
    ]
    const healedText = wasPartitioned
      ? 'The partition is healed. The nodes will follow the branch with the most work.'
      : `No partition separates the nodes in ${folder}.`
    print(flags, { sides: described }, sides.length > 0 ? lines.join('\n') : healedText)
    return true
  })
}

/** A partition is stored with each node, so one node's directory is not enough to change it. @throws UsageError */
function refusePartOfFolder({ folder, nodes, hasInitialNodes }: LocalNetwork): void {
  const parent = join(folder, '..')
  if (!hasInitialNodes && readInitialNodes(parent)?.genesis === nodes[0]?.genesis)
    throw new UsageError(
      `'${folder}' has only one node of the network: give --data ${shellWord(parent)}`,
    )
}

/** Joiners that the text does not name are on the side with `rest`, or else on the last of the largest sides. */
function sidesOf(network: LocalNetwork, text: string): Side[] {
  const { nodes } = network
  const initial = nodes.filter(({ isInitial }) => isInitial)
  const numberOf = (word: string) => String(nodes.indexOf(nodeByNumberOrName(network, word)))
  const sides = sidesIn(text, nodes.length, initial.length, numberOf, (node) =>
    namesOf(nodes.slice(node, node + 1)),
  )
  const open =
    sides[wordsOfSides(text).findIndex((words) => words.includes('rest'))] ??
    sides.reduce((largest, side) => (side.length >= largest.length ? side : largest))
  return sides.map((side) => ({
    members: nodes.filter((_, node) => side === (sides.find((one) => one.includes(node)) ?? open)),
    token: side === open ? undefined : randomBytes(8).toString('hex'),
  }))
}

/** Returns once every running node is on its side. A stopped node reads its side when it starts. */
async function enforce(nodes: readonly LocalNode[], sides: readonly Side[]): Promise<void> {
  const tokens = nodes.map((node) => sides.find(({ members }) => members.includes(node))?.token)
  for (const [node, { directory }] of nodes.entries()) writeSide(directory, tokens[node])
  const deadline = performance.now() + timeoutMs
  for (;;) {
    const late = (await statusesOf(nodes)).find(
      (status, node) => status && status.side !== tokens[node],
    )
    if (!late) return
    if (performance.now() > deadline)
      throw new NodeUnavailable(`${late.name} has not changed its side: run this command again`)
    await sleep(pollMs)
  }
}
