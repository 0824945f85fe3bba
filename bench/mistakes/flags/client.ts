import { postJson } from '../post-json.ts'

export function flagsClient(port: number) {
  return {
    set: ({ name, value }: { name: string; value: string }) =>
      postJson<null>(port, 'set', { name, value }),
    get: ({ name }: { name: string }) => postJson<string | null>(port, 'get', { name }),
    audit: () => postJson<string[]>(port, 'audit', {}),
  }
}
