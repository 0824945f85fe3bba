/**
 * A node that mines and pays in a loop, until it is killed. After each block it prints the height that its
 * directory must have from then on: `node busy-node.ts DIRECTORY`.
 */
import { Regtest } from '../../regtest.ts'

const regtest = await Regtest.start({ directory: process.argv[2] as string })
for (;;) {
  await regtest.faucet(regtest.faucetAddress, 10_000)
  await regtest.mine()
  if (regtest.height % 7 === 0) await regtest.reorg(2)
  process.stdout.write(`${regtest.height}\n`)
}
