import { appendFileSync, readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { MistakeOf } from '../catalog.ts'
import { ledgerClient } from '../ledger/client.ts'
import { postJson } from '../post-json.ts'
import type { RealServer } from './real-server.ts'
import type { Scenario } from './scenario.ts'

const script = 'ledger/server.ts'
const payment = { account: 'alice', amount: 10 }

export const ledgerScenarios: Record<MistakeOf<'ledger'>, Scenario> = {
  /** Imitates a power loss during an append, by leaving half a line in the log. */
  async 'torn-line'(launch) {
    const server = await launch(script)
    await ledgerClient(server.port).deposit(payment)
    await server.kill()
    appendFileSync(join(server.directory, 'ledger.log'), '{"key":"7f3')
    await server.start()
    return server.crash() ?? checkBalance(server, 10)
  },

  /** Imitates a power loss, by cutting the log to its size at the last fsync. */
  async 'no-fsync'(launch) {
    const NODE_OPTIONS = `--import=${import.meta.resolve('./record-syncs.ts')}`
    const server = await launch(script, { NODE_OPTIONS })
    await ledgerClient(server.port).deposit(payment)
    await server.kill()
    const syncedBytes = Number(readFileSync(join(server.directory, 'synced-bytes'), 'utf8'))
    truncateSync(join(server.directory, 'ledger.log'), syncedBytes)
    await server.start()
    return checkBalance(server, 10)
  },

  async 'check-then-act'(launch) {
    const server = await launch(script)
    const client = ledgerClient(server.port)
    await client.deposit(payment)
    await Promise.all(Array.from({ length: 10 }, () => client.withdraw(payment)))
    return checkBalance(server, 0)
  },

  async 'new-key-per-retry'(launch) {
    const server = await launch(script)
    server.signal('SIGSTOP')
    const deposit = ledgerClient(server.port).deposit(payment)
    await sleep(1500)
    server.signal('SIGCONT')
    await deposit
    await sleep(300)
    return checkBalance(server, 10)
  },

  /** Repeats a transaction after a restart, as the client does when the kill has cost it the reply. */
  async 'keys-not-recovered'(launch) {
    const server = await launch(script)
    const transact = () => postJson(server.port, 'transact', { key: 'first', ...payment })
    await transact()
    await server.kill()
    await server.start()
    await transact()
    return checkBalance(server, 10)
  },
}

async function checkBalance({ port }: RealServer, expected: number): Promise<string | undefined> {
  const balance = await ledgerClient(port).balance(payment)
  return balance === expected ? undefined : `the balance is ${balance} instead of ${expected}`
}
