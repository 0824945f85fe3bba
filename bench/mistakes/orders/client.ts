import { postJson } from '../post-json.ts'

export function ordersClient(port: number) {
  return {
    async submit({ id }: { id: number }): Promise<void> {
      const refusal = await postJson<string | null>(port, 'submit', { id })
      if (refusal !== null) throw new Error(refusal)
    },
    /** Returns the state of each order, by its id. */
    list: () => postJson<Record<number, 'submitted' | 'shipped'>>(port, 'list', {}),
  }
}
