import { postJson } from '../post-json.ts'

export function invoicesClient(port: number) {
  return {
    /** Returns the number of the new invoice. */
    async issue(): Promise<number> {
      const number = await postJson<number | null>(port, 'issue', {})
      if (number === null) throw new Error('the server did not get the lock in time')
      return number
    },
  }
}
