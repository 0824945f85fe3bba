import { type WatchCreateRequest, watchRequest } from '../../wire/etcd-api.ts'

export const megabyte = 'x'.repeat(1_000_000)
export const [range, put] = ['/etcdserverpb.KV/Range', '/etcdserverpb.KV/Put']
export const watch = '/etcdserverpb.Watch/Watch'
export const watchAll = (more: Partial<WatchCreateRequest>) =>
  watchRequest.encode({ createRequest: { rangeEnd: '\0', ...more } as WatchCreateRequest })
