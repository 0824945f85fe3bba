import { NetworkClient } from '@quorate/bitcoin/network/network-client'
import { NodeUnavailable } from '@quorate/bitcoin/network/network-errors'
import type { NetworkStatus } from '@quorate/bitcoin/network/network-status'
import { DirectoryLock } from '@quorate/cluster/storage/directory-lock'
import type { LocalNetwork, LocalNode } from '../bitcoin/local-network.ts'
import { hasOwner, restartSeconds } from '../service/local-cluster.ts'
import { commandFor } from './command-text.ts'

export const pollMs = 100

/** @returns undefined if the node does not answer */
export async function ifAvailable<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request
  } catch (error) {
    if (error instanceof NodeUnavailable) return undefined
    throw error
  }
}

export function statusesOf(
  nodes: readonly LocalNode[],
  timeoutMs?: number,
): Promise<(NetworkStatus | undefined)[]> {
  return Promise.all(
    nodes.map(({ directory }) => ifAvailable(new NetworkClient(directory, timeoutMs).status())),
  )
}

/** The error for a request that none of these nodes has answered. */
export function noAnswer({ folder }: LocalNetwork, asked: readonly LocalNode[]): NodeUnavailable {
  const [first] = asked
  const problem = asked.length === 1 ? `${first?.name} does not answer` : 'no node answers'
  if (first && DirectoryLock.isHeld(first.directory))
    return new NodeUnavailable(
      `${problem}, although the process of ${first.name} exists: wait if it is starting or busy, and resume it if it is suspended`,
    )
  if (first?.isInitial && hasOwner(folder))
    return new NodeUnavailable(
      `${problem}: choose another node with --node. Unless it has --no-restart, quorate up restarts a node after ${restartSeconds} s`,
    )
  const advice =
    first === undefined || first.isInitial
      ? `if the network is down, start it with ${commandFor(folder, 'up', 'bitcoin')}`
      : `start ${first.name} with ${commandFor(first.directory, 'bitcoin')}`
  return new NodeUnavailable(`${problem}: ${advice}`)
}
