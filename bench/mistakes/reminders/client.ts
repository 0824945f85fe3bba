import { postJson } from '../post-json.ts'

export function remindersClient(port: number) {
  return {
    async schedule({ id, delayMs }: { id: number; delayMs: number }): Promise<void> {
      await postJson(port, 'schedule', { id, dueMs: Date.now() + delayMs })
    },
    /** Returns the ids of the reminders that have been enqueued for sending. */
    outbox: () => postJson<number[]>(port, 'outbox', {}),
  }
}
