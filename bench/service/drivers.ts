import { connect } from '@quorate/cluster'
import { putRequest, rangeRequest } from '@quorate/state-machines/etcd'
import { Etcd3 } from 'etcd3'
import { GrpcClient } from '../../packages/cluster/src/etcd/testing/grpc-client.ts'

/** One connection to one node. Reads are linearizable. */
export interface Driver {
  put(key: string): Promise<unknown>
  read(key: string): Promise<unknown>
  close(): unknown
}

const value = 'v'.repeat(100)

export const drivers = {
  gRPC(url: string): Driver {
    const client = new GrpcClient(url)
    return {
      put: (key) => client.call('/etcdserverpb.KV/Put', putRequest.encode({ key, value })),
      read: (key) => client.call('/etcdserverpb.KV/Range', rangeRequest.encode({ key })),
      close: () => client.close(),
    }
  },
  etcd3(url: string): Driver {
    const client = new Etcd3({ hosts: url })
    return {
      put: (key) => client.put(key).value(value).exec(),
      read: (key) => client.get(key).string(),
      close: () => client.close(),
    }
  },
  library(url: string): Driver {
    const client = connect({ endpoints: [url] })
    return {
      put: (key) => client.put(key, value),
      read: (key) => client.get(key),
      close: () => client.close(),
    }
  },
}
