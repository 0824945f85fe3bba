/** Accounts that cannot be overdrawn. A transaction takes effect once, however often its idempotency key is sent. */
import { openLog } from '../append-only-log.ts'
import { hasMistake } from '../catalog.ts'
import { serveJson } from '../json-server.ts'
import { createMutex } from '../mutex.ts'

interface Transaction {
  readonly key: string
  readonly account: string
  /** Negative for a withdrawal. */
  readonly amount: number
}

type Entry = Transaction & { readonly isAccepted: boolean }

const balances = new Map<string, number>()
const outcomes = new Map<string, boolean>()
const exclusively = createMutex()
const log = await openLog<Entry>('ledger.log')

for (const entry of log.recovered) {
  apply(entry)
  if (!hasMistake('keys-not-recovered')) outcomes.set(entry.key, entry.isAccepted)
}

serveJson(Number(process.env.PORT), {
  balance: ({ account }: { account: string }) => balanceOf(account),
  transact: (transaction: Transaction) =>
    hasMistake('check-then-act') ? transact(transaction) : exclusively(() => transact(transaction)),
})

function balanceOf(account: string): number {
  return balances.get(account) ?? 0
}

function apply({ account, amount, isAccepted }: Entry): void {
  if (isAccepted) balances.set(account, balanceOf(account) + amount)
}

async function transact({ key, account, amount }: Transaction): Promise<boolean> {
  const earlier = outcomes.get(key)
  if (earlier !== undefined) return earlier
  const entry = { key, account, amount, isAccepted: balanceOf(account) + amount >= 0 }
  await log.append(entry)
  apply(entry)
  outcomes.set(key, entry.isAccepted)
  return entry.isAccepted
}
