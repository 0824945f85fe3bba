import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { hasMistake } from '../catalog.ts'
import { postJson } from '../post-json.ts'

const maxAttempts = 4
const attemptTimeoutMs = 1000
const retryDelayMs = 250

export interface Payment {
  readonly account: string
  readonly amount: number
}

export function ledgerClient(port: number) {
  async function transact(account: string, amount: number): Promise<boolean> {
    let key = randomUUID()
    for (let attempt = 1; ; attempt++) {
      try {
        return await postJson(port, 'transact', { key, account, amount }, attemptTimeoutMs)
      } catch (error) {
        if (attempt === maxAttempts) throw error
      }
      await sleep(retryDelayMs)
      if (hasMistake('new-key-per-retry')) key = randomUUID()
    }
  }
  return {
    deposit: ({ account, amount }: Payment) => transact(account, amount),
    withdraw: ({ account, amount }: Payment) => transact(account, -amount),
    balance: ({ account }: { account: string }) => postJson<number>(port, 'balance', { account }),
  }
}
