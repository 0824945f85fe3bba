import { defaultFolder, existingClusterSettings } from '@quorate/cluster/service/cluster-folder'
import type { Command } from 'commander'
import { findNetwork } from '../bitcoin/local-network.ts'
import { downNetwork } from '../bitcoin-network/down-network.ts'
import { stopOwnerOf } from '../service/local-cluster.ts'

export function addDown(program: Command): void {
  program
    .command('down')
    .option('--data <folder>', 'data folder of the cluster', defaultFolder)
    .addHelpText('after', '\nExamples:\n  quorate down\n  quorate down --data signed')
    .action(async ({ data }: { readonly data: string }) => {
      const network = findNetwork(data)
      if (network) return await downNetwork(network)
      const { protocol } = existingClusterSettings(data)
      const state = (await stopOwnerOf(data)) ? 'has stopped' : 'was not running'
      process.stdout.write(`${protocol} ${state}; its data is in ${data}\n`)
    })
}
