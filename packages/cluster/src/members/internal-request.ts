import { randomInt } from 'node:crypto'
import type { Outcome } from '@quorate/protocol-api'
import type { ProcessHost } from '../host/process-host.ts'

/** Proposes a command on behalf of the node itself. Resolves to undefined if there is no reply in time. */
export function internalRequest(
  host: ProcessHost,
  command: unknown,
  timeoutMs: number,
): Promise<Outcome | undefined> {
  const request = { client: randomInt(2 ** 48 - 1), sequence: 1 }
  return new Promise((resolve) => {
    const answer = (outcome?: Outcome) => {
      clearTimeout(timer)
      host.forget(request, answer)
      resolve(outcome)
    }
    const timer = setTimeout(answer, timeoutMs).unref()
    host.propose(command, request, answer)
  })
}
