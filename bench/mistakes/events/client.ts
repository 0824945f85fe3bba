import { postJson } from '../post-json.ts'

export function eventsClient(collectorPort: number, warehousePort: number) {
  return {
    track: ({ id }: { id: number }) => postJson<null>(collectorPort, 'track', { id }),
    list: () => postJson<number[]>(warehousePort, 'list', {}),
  }
}
