import { basename, dirname } from 'node:path'
import { UsageError } from '@quorate/primitives/usage-error'
import { initialNames, readInitialNodes } from '../bitcoin/initial-nodes-file.ts'
import type { LocalNetwork } from '../bitcoin/local-network.ts'
import { hasOwner, stopOwnerOf } from '../service/local-cluster.ts'
import { commandFor } from './command-text.ts'
import { namesOf } from './node-names.ts'

/** `quorate down` stops only the initial nodes, since the network is meant to outlive them. */
export async function downNetwork({ folder, hasInitialNodes, nodes }: LocalNetwork): Promise<void> {
  if (!hasInitialNodes) {
    const isInitial = initialNames.includes(basename(folder)) && readInitialNodes(dirname(folder))
    throw new UsageError(
      isInitial
        ? `'${folder}' is one of three initial nodes, which stop together: use ${commandFor(dirname(folder), 'down')}`
        : `quorate up has started no node in '${folder}': stop a node that has joined with Ctrl-C in its terminal`,
    )
  }
  const state = (await stopOwnerOf(folder)) ? 'has stopped' : 'was not running'
  process.stdout.write(`bitcoin ${state}; its data is in ${folder}\n`)
  const running = nodes.filter(({ directory }) => hasOwner(directory))
  if (running.length > 0)
    process.stdout.write(
      `The network goes on with ${namesOf(running)}. Stop a node that has joined with Ctrl-C in its terminal.\n`,
    )
}
