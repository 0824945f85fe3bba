// How `quorate chaos --partition` tells `quorate up` to cut links. The request is a file in the cluster's folder, so
// only a user who could delete the cluster's data can partition it. No port of a node takes such a request.

import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ProxiedLinks } from '@quorate/cluster/chaos/proxied-links'
import { writeAndRename } from '@quorate/operating-system/write-and-rename'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'
import type { NodeId } from '@quorate/protocol-api'
import { hasOwner } from './local-cluster.ts'

/** The groups of nodes that can reach each other. A network without a partition has no sides. */
export type Sides = readonly (readonly NodeId[])[]

const pollMs = 100

/** Has the sides that are in effect. It exists only while `up` takes requests. */
const statePath = (folder: string) => join(folder, 'partition.json')
const requestPath = (folder: string) => join(folder, 'partition-request.json')

/** In `up`: runs the nodes behind proxies, and cuts the links between them on request. */
export async function withPartitionRequests(
  folder: string,
  peerPorts: readonly number[],
  act: (links: ProxiedLinks) => Promise<void>,
): Promise<void> {
  rmSync(requestPath(folder), { force: true })
  writeFileSync(statePath(folder), '[]\n')
  const links = await ProxiedLinks.between(peerPorts)
  const poll = setInterval(() => serveRequest(folder, links), pollMs)
  await act(links).finally(() => {
    clearInterval(poll)
    links.close()
    rmSync(statePath(folder), { force: true })
  })
}

function serveRequest(folder: string, links: ProxiedLinks): void {
  if (!existsSync(requestPath(folder))) return
  try {
    // The rename acknowledges the request. That is not too early, since no proxy forwards a byte before this function returns.
    renameSync(requestPath(folder), statePath(folder))
    const sides = JSON.parse(readFileSync(statePath(folder), 'utf8')) as Sides
    const sideOf = new Map(sides.flatMap((side, index) => side.map((node) => [node, index])))
    links.heal()
    links.cut((from, to) => sideOf.get(from) !== sideOf.get(to))
  } catch (error) {
    process.stderr.write(`${requestPath(folder)} is ignored: ${plainReason(error)}\n`)
  }
}

/**
 * Replaces the partition of the chain that runs in a folder, and waits until the new one is in effect.
 * @throws UsageError if no chain runs there
 */
export async function requestPartition(folder: string, sides: Sides): Promise<void> {
  const requireOwner = () => {
    if (!hasOwner(folder))
      throw new UsageError(`the cluster in '${folder}' is not running: start it with quorate up`)
  }
  requireOwner()
  if (!existsSync(statePath(folder))) {
    throw new UsageError(
      `the cluster in '${folder}' cannot be partitioned: it must be a chain that this release of quorate up has started`,
    )
  }
  const path = requestPath(folder)
  try {
    writeAndRename(path, `${JSON.stringify(sides)}\n`)
  } catch (error) {
    throw new UsageError(`cannot write '${path}': ${plainReason(error)}`)
  }
  while (existsSync(path)) {
    requireOwner()
    await sleep(pollMs)
  }
}
