import { NodeUnavailable } from '@quorate/bitcoin/network/network-errors'
import { defaultFolder } from '@quorate/cluster/service/cluster-folder'
import { oneLine, UsageError } from '@quorate/primitives/usage-error'
import type { Command } from 'commander'
import { findNetwork, isAmbiguous, type LocalNetwork } from '../bitcoin/local-network.ts'
import { exitCodes } from '../exit-codes.ts'
import { givenFlags } from '../input/given-flags.ts'
import { type ConnectionFlags, listedEndpoints } from '../service/connection.ts'

const networkFlags = ['--data', '--node', '--timeout', '--json', '--await', '--nonce', '--prefix']

/**
 * The Bitcoin network that `submit`, `get` or `status` is meant for, if any.
 * @throws UsageError if a flag does not apply to it
 */
export function networkOf(command: Command): LocalNetwork | undefined {
  const flags = command.opts<ConnectionFlags>()
  if (flags.data === undefined && listedEndpoints(flags)) return undefined
  const network = findNetwork(flags.data ?? defaultFolder)
  if (!network) return undefined
  const other = givenFlags(command).find((flag) => !networkFlags.includes(flag))
  if (other)
    throw new UsageError(
      `${other} does not apply to the Bitcoin network in '${network.folder}': leave it out`,
    )
  refuseAmbiguity(network)
  return network
}

/** @throws UsageError */
export function refuseAmbiguity(network: LocalNetwork): void {
  if (!isAmbiguous(network)) return
  const directories = [...network.nodes, ...network.otherNodes].map(({ directory }) => directory)
  throw new UsageError(
    `'${network.folder}' has nodes of different networks: give --data one of ${directories.join(', ')}`,
  )
}

/**
 * Acts, and sets the exit code as `withClient` does.
 * @param act returns false if the answer is no
 */
export async function withNetworkErrors(act: () => Promise<boolean>): Promise<void> {
  try {
    process.exitCode = (await act()) ? exitCodes.held : exitCodes.violated
  } catch (error) {
    if (error instanceof RangeError) throw new UsageError(error.message, { cause: error })
    if (!(error instanceof NodeUnavailable)) throw error
    process.stderr.write(`quorate: ${oneLine(error.message)}\n`)
    process.exitCode = exitCodes.inconclusive
  }
}
