import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { bootstrapNetwork } from '../network/bootstrap.ts'
import { NetworkNode, type NetworkNodeOptions } from '../network-node.ts'
import { mineAtOnce } from './backdated-network.ts'
import { type Answer, eventually, someone } from './started.ts'

/** A node that stops when the test is over. Unless it is given a hash rate, it mines only in `mineBlocks`. */
export type TestNode = NetworkNode & { readonly directory: string; readonly lines: string[] }

interface NetworkOptions extends Pick<NetworkNodeOptions, 'hashesPerSecond' | 'clock'> {
  readonly names?: readonly string[]
  readonly targetSpacingSeconds?: number
}

/** A path for a node's directory, which is removed when the test is over. */
export function newDirectory(): string {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-network-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return join(folder, 'node')
}

export async function startNode(options: Partial<NetworkNodeOptions>): Promise<TestNode> {
  const { directory = newDirectory(), hashesPerSecond = 0 } = options
  const lines: string[] = []
  const log = (line: string) => lines.push(line)
  const node = await NetworkNode.start({ log, ...options, directory, hashesPerSecond })
  onTestFinished(() => node.stop())
  return Object.assign(node, { directory, lines })
}

/** Creates a network in this process, and waits until every initial node is a peer of every other. */
export async function startNetwork({
  names = ['alice', 'bob', 'carol'],
  targetSpacingSeconds = 1,
  ...options
}: NetworkOptions = {}): Promise<[TestNode, TestNode, TestNode, ...TestNode[]]> {
  const initialNodes = names.map((name) => ({ name, directory: newDirectory() }))
  await bootstrapNetwork({ initialNodes, targetSpacingSeconds })
  const nodes: TestNode[] = []
  for (const { directory } of initialNodes)
    nodes.push(
      await startNode({ ...options, directory, join: nodes.map((node) => node.peerAddress) }),
    )
  for (const node of nodes)
    await eventually(() => node.status().peers).toHaveLength(nodes.length - 1)
  return nodes as [TestNode, TestNode, TestNode]
}

/** Starts a new node, and waits until it has the chain. */
export async function joinNetwork(
  peer: NetworkNode,
  options: Partial<NetworkNodeOptions> = {},
): Promise<TestNode> {
  const node = await startNode({ join: [peer.peerAddress], ...options })
  await eventually(() => node.status().download).toBeUndefined()
  return node
}

export function mineBlocks({ node }: NetworkNode, count: number): void {
  for (let i = 0; i < count; i += 1) mineAtOnce(node)
}

/** A payment of one coin that the node's wallet has signed, but not submitted. */
export function signedPayment(node: TestNode): Promise<Answer> {
  return node.rpc('send', [{ [someone]: 1 }], null, null, null, { add_to_wallet: false })
}

export async function agreed(...nodes: NetworkNode[]): Promise<void> {
  await eventually(() => new Set(nodes.map(({ node }) => node.tip.id)).size).toBe(1)
}

/** The loser, which is offline, mines one more block, and then goes online and follows the winner's branch. */
export async function loseTo(winner: TestNode, loser: TestNode): Promise<void> {
  mineBlocks(loser, 1)
  while (winner.node.tip.chainWork <= loser.node.tip.chainWork) mineBlocks(winner, 1)
  loser.setOnline(true)
  await agreed(winner, loser)
}

export function tokenOf({ pageUrl }: NetworkNode): string {
  return new URL(pageUrl).searchParams.get('token') as string
}

/** Requests a page or an action of the node, with its token. */
export function fetchPage(
  node: NetworkNode,
  path = '/',
  options: RequestInit = {},
): Promise<Response> {
  const headers = { ...options.headers, authorization: `token ${tokenOf(node)}` }
  return fetch(node.url + path, { ...options, headers })
}
