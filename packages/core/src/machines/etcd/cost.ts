import type { KeyValue } from './messages.ts'
import { Refusal } from './refusal.ts'

/** A request runs without yielding, so it must be short enough not to delay heartbeats for long. */
export const maxKeysPerRequest = 100_000
const maxResponseMebibytes = 32
/** The approximate encoding overhead of one key-value pair in a response. */
const pairOverheadBytes = 24

/** Meters the work of one request. The count is the same on every replica. */
export class Cost {
  keys = 0
  answerBytes = 0
  private readonly isLimited: boolean

  constructor(limit: 'limited' | 'unlimited' = 'limited') {
    this.isLimited = limit === 'limited'
  }

  /** @throws Refusal */
  touch(keys: number): void {
    this.keys += keys
    if (this.keys > maxKeysPerRequest) this.refuse(`touches more than ${maxKeysPerRequest} keys`)
  }

  /** @throws Refusal */
  answerWith({ key, value }: Pick<KeyValue, 'key' | 'value'>): void {
    this.answerBytes += key.length + value.length + pairOverheadBytes
    if (this.answerBytes > maxResponseMebibytes << 20) {
      this.refuse(`has an answer of more than ${maxResponseMebibytes} MiB`)
    }
  }

  /** A long value counts like several keys. @throws Refusal */
  compare(value: string): void {
    this.touch(value.length >> 10)
  }

  private refuse(what: string): void {
    if (this.isLimited) throw new Refusal(3, `the request ${what}: use a limit or a smaller range`)
  }
}
