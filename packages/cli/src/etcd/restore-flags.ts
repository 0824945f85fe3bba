import { numberMembers } from '@quorate/cluster/node/etcd-bootstrap'
import type { RestoredMember } from '@quorate/cluster/service/new-cluster'
import { UsageError } from '@quorate/primitives/usage-error'
import { type Command, Option } from 'commander'
import { parseInitialCluster, parseUrl } from './urls.ts'

/** The flags of `etcdutl snapshot restore` that say which member to restore. */
export interface EtcdRestoreFlags {
  readonly dataDir?: string
  readonly name?: string
  readonly initialCluster?: string
  readonly initialAdvertisePeerUrls?: string
  readonly initialClusterToken?: string
}

export function addEtcdRestoreFlags(command: Command): void {
  const add = (flags: string, description: string, conflicts: string[] = []) =>
    command.addOption(new Option(flags, description).conflicts(conflicts))
  add('--data-dir <folder>', 'restore one member, for quorate etcd', [
    'data',
    'nodes',
    'id',
    'protocol',
  ])
  add('--name <name>', "with --data-dir, the member's name")
  add(
    '--initial-cluster <members>',
    'with --data-dir, NAME=URL of each member (default: the members that you give quorate etcd at its first start)',
  )
  add('--initial-advertise-peer-urls <url>', "with --data-dir, the member's peer URL")
  add('--initial-cluster-token <name>', 'the same as --cluster', ['cluster'])
}

/**
 * The member that `--data-dir` asks for; undefined without that flag.
 * @throws UsageError or NodeOptionsError
 */
export function restoredMember(flags: EtcdRestoreFlags): RestoredMember | undefined {
  const { dataDir: data, name, initialCluster, initialAdvertisePeerUrls: url } = flags
  if (data === undefined) {
    if ((name ?? initialCluster ?? url) === undefined) return undefined
    throw new UsageError(
      '--name, --initial-cluster and --initial-advertise-peer-urls need --data-dir',
    )
  }
  if (initialCluster === undefined && (name ?? url) !== undefined)
    throw new UsageError(
      '--name and --initial-advertise-peer-urls need --initial-cluster: add it, or leave all three to the first start',
    )
  // Any size but 1 will do: a directory that was made for one member stays alone.
  if (initialCluster === undefined) return { data, nodes: 3, id: 0, addresses: undefined }
  const listed = parseInitialCluster('--initial-cluster', initialCluster)
  const address =
    url === undefined ? listed[0]?.address : parseUrl('--initial-advertise-peer-urls', url)
  if (address === undefined)
    throw new UsageError('--initial-cluster is empty: write NAME=URL for each member')
  const { addresses, self } = numberMembers({
    name: name ?? 'default',
    address,
    isAdvertised: url !== undefined,
    listed,
  })
  return { data, nodes: addresses.length, id: self, addresses }
}
