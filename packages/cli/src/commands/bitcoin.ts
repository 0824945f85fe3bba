import type { Command } from 'commander'
import { addRegtestFlags, type RegtestFlags, runRegtest } from '../bitcoin/regtest-command.ts'
import { addVerify } from '../bitcoin/verify-command.ts'
import { addJoinFlags, type JoinFlags, runsNetworkNode } from '../bitcoin-network/join-flags.ts'
import { runJoiner } from '../bitcoin-network/joiner.ts'

export function addBitcoin(program: Command): void {
  const bitcoin = program.command('bitcoin').addHelpText(
    'after',
    `
Without a subcommand, this runs a regtest node for testing wallets and
libraries. It speaks Bitcoin Core's JSON-RPC and ZeroMQ, Esplora, Electrum and
the P2P protocol, and has wallets, a faucet, mining on demand and a block
explorer. Its coins have no value. It listens only on 127.0.0.1, and runs until
Ctrl-C.

With --join, the node joins a network that quorate up bitcoin has started. It
makes a key, verifies the chain, and then mines. Its directory keeps the key
and the peers, so --data is enough to start the same node again.

Examples:
  quorate bitcoin
  quorate bitcoin --port 18500 --user alice --password secret --data regtest
  quorate bitcoin --seed 7 --electrum-port 50001 --peer-port 18444
  quorate bitcoin --port 0 --connect 127.0.0.1:18444 --json
  quorate bitcoin --join 127.0.0.1:7300 --name dave
  quorate bitcoin verify headers.bin --from 822528
  quorate bitcoin verify --help`,
  )
  addRegtestFlags(bitcoin)
  addJoinFlags(bitcoin)
  bitcoin.action(async (flags: RegtestFlags & JoinFlags) => {
    process.exitCode = await (runsNetworkNode(bitcoin) ? runJoiner : runRegtest)(flags)
  })
  addVerify(bitcoin)
}
