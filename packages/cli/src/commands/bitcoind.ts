import { UsageError } from '@quorate/primitives/usage-error'
import type { Command } from 'commander'
import { addCoreCommand, flagList } from '../bitcoind/core-command.ts'
import { flagsWithoutEffect, honouredFlags, restrictedFlags } from '../bitcoind/flags.ts'
import { runBitcoind } from '../bitcoind/run-node.ts'

export function addBitcoind(program: Command): void {
  const restricted = Object.entries(restrictedFlags).map(
    ([name, values]) => `${name}=${values.join('|')}`,
  )
  addCoreCommand(program, {
    name: 'bitcoind',
    role: 'daemon',
    usage: "-regtest [bitcoind's flags]",
    help: () => `
It has the flags, the bitcoin.conf and the defaults of Bitcoin Core 30.
The executable quorate-bitcoind is the same command, and you can call it through
a link named bitcoind. The node runs only on regtest, and listens only on
127.0.0.1. Esplora's API is at /api on the JSON-RPC port, and -electrumport
starts an Electrum server.

${flagList('Honoured', honouredFlags)}

${flagList('Accepted only with these values', restricted)}

${flagList('Accepted, without effect', flagsWithoutEffect)}

Any other flag is refused.

Examples:
  quorate bitcoind -regtest -datadir=node -daemon
  quorate bitcoind -regtest -datadir=node -rpcuser=alice -rpcpassword=secret \\
    -zmqpubrawblock=tcp://127.0.0.1:28332 -zmqpubrawtx=tcp://127.0.0.1:28333`,
    run: async (settings, [word]) => {
      if (word !== undefined)
        throw new UsageError(`'${word}' is not a flag: write values as -NAME=VALUE`)
      return await runBitcoind(settings)
    },
  })
}
