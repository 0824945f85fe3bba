import { flag, type MemberAttributes, message } from '@quorate/state-machines/etcd'
import {
  type Member as ClusterMember,
  type Membership,
  MembershipError,
} from '../../members/membership.ts'
import {
  empty,
  type Member,
  memberAddRequest,
  memberAddResponse,
  memberListResponse,
  memberRequest,
  methods,
} from '../../wire/etcd-api.ts'
import { CallError, codes } from '../../wire/method.ts'
import type { Authenticator } from '../authenticator.ts'
import type { Backend } from '../backend.ts'
import { type Handlers, unary } from '../handler.ts'

const memberListRequest = message({ linearizable: flag(1) })

/** etcd's status codes and messages for the same failures. */
const etcdErrors: { readonly [Reason in MembershipError['reason']]?: readonly [number, string] } = {
  'not found': [codes.notFound, 'member not found'],
  'bad url': [codes.invalidArgument, 'given member URLs are invalid'],
  'url exists': [codes.failedPrecondition, 'Peer URLs already exists'],
  'not a learner': [codes.failedPrecondition, 'can only promote a learner member'],
  'learner behind': [
    codes.failedPrecondition,
    'can only promote a learner member which is in sync with leader',
  ],
  'no quorum left': [
    codes.failedPrecondition,
    're-configuration failed due to not enough started members',
  ],
  'no leader': [codes.unavailable, 'no leader'],
  'timed out': [codes.unavailable, 'request timed out'],
}

export function clusterHandlers(backend: Backend, authenticator: Authenticator): Handlers {
  const { members } = backend.options
  const listing = () => ({
    header: backend.header(),
    members: members.list().map((member) => memberOf(member, backend.store.members.get(member.id))),
  })
  const changing = (change: (id: bigint, urls: readonly string[]) => Promise<void>) =>
    unary('root', memberRequest, memberListResponse, ({ ID, peerURLs }) =>
      change(ID, peerURLs).then(listing, rethrowAsEtcdError),
    )
  return {
    '/etcdserverpb.Cluster/MemberList': unary(
      'anybody',
      memberListRequest,
      memberListResponse,
      async ({ linearizable }, { caller }) => {
        await (linearizable ? backend.proposer.barrier() : backend.replayed())
        await authenticator.demandCredentials(caller)
        return listing()
      },
    ),
    [methods.ownPeerUrl]: unary('anybody', empty, memberListResponse, () =>
      ownPeerUrl(members, backend.memberId),
    ),
    '/etcdserverpb.Cluster/MemberAdd': unary(
      'root',
      memberAddRequest,
      memberAddResponse,
      async ({ peerURLs, isLearner }) => {
        const added = await members
          .add(onlyUrl(peerURLs), isLearner ? 'learner' : 'voter')
          .catch(rethrowAsEtcdError)
        return { ...listing(), member: memberOf(added) }
      },
    ),
    '/etcdserverpb.Cluster/MemberRemove': changing((id) => members.remove(id)),
    '/etcdserverpb.Cluster/MemberPromote': changing((id) => members.promote(id)),
    '/etcdserverpb.Cluster/MemberUpdate': changing((id, urls) => members.update(id, onlyUrl(urls))),
  }
}

/** A joining node has no credentials. It needs the peer address that belongs to this client address. */
export function ownPeerUrl(members: Membership, memberId: bigint) {
  return {
    header: { memberId, revision: 0 },
    members: members
      .list()
      .filter(({ id }) => id === memberId)
      .map(({ id, peerUrl }) => ({
        ID: id,
        name: '',
        peerURLs: [peerUrl],
        clientURLs: [],
        isLearner: false,
      })),
  }
}

function onlyUrl([url = '', ...others]: readonly string[]): string {
  if (others.length > 0) throw new CallError(codes.invalidArgument, 'a member has one peer URL')
  return url
}

function memberOf(
  { id, name, peerUrl, clientUrl, isLearner }: ClusterMember,
  published?: MemberAttributes,
): Member {
  const clientURLs = clientUrl ? [clientUrl] : []
  return { ID: id, name, peerURLs: [peerUrl], clientURLs, isLearner, ...published }
}

function rethrowAsEtcdError(error: unknown): never {
  if (!(error instanceof MembershipError)) throw error
  const known = etcdErrors[error.reason]
  throw known
    ? new CallError(known[0], `etcdserver: ${known[1]}`)
    : new CallError(codes.failedPrecondition, error.message)
}
