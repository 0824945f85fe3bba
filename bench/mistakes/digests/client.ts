import { postJson } from '../post-json.ts'

export function digestsClient(port: number) {
  return {
    /** Returns the times of the digests that are due and have not been built. */
    overdue: () => postJson<number[]>(port, 'overdue', {}),
  }
}
