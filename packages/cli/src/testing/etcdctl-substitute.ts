/** The commands of etcdctl that the tests of `quorate etcd` use, so that these tests also run where it is not installed. */
import { type Json, post } from '@quorate/cluster/etcd/testing/http-client'
import { quorateIn } from './command.ts'

/**
 * Runs a command with Quorate's own client or through the JSON gateway.
 * @returns the part of etcdctl's output that the tests read
 * @throws if the command fails
 */
export async function etcdctlSubstitute(folder: string, args: readonly string[]): Promise<string> {
  const flags = args.filter((word) => word.startsWith('--'))
  const [command, ...operands] = args.filter((word) => !word.startsWith('--'))
  const flag = (name: string) => flags.find((one) => one.startsWith(`--${name}=`))?.split('=')[1]
  const quorate = async (...words: string[]) => {
    const connection = flags.map((one) => one.replace('--cacert', '--ca'))
    const result = await quorateIn(folder, ...words, ...connection, '--timeout=60s')
    if (result.exitCode !== 0) throw new Error(`exit code ${result.exitCode}: ${result.stderr}`)
    return result.stdout
  }
  const call = async (route: string, request: object = {}): Promise<Json> => {
    const response = await post(flag('endpoints') ?? '', route, request)
    if (response.code) throw new Error(response.message)
    return response
  }
  if (command === 'put') return await quorate('put', ...operands)
  if (command === 'get') return `${operands[0]}\n${await quorate('get', ...operands)}`

  const [verb, subject = '', role] = operands
  const [name, password] = subject.split(':')
  switch (`${command} ${verb}`) {
    case 'member list':
      return (await call('cluster/member/list')).members.map(memberLine).join('')
    case 'member add': {
      const request = { peerURLs: [flag('peer-urls')], isLearner: flags.includes('--learner') }
      return variablesOf(subject, await call('cluster/member/add', request))
    }
    case 'member promote':
    case 'member remove':
      await call(`cluster/member/${verb}`, { ID: String(BigInt(`0x${subject}`)) })
      break
    case 'snapshot save':
      await quorate('backup', subject)
      break
    case 'user add':
      await call('auth/user/add', { name, password })
      break
    case 'user grant-role':
      await call('auth/user/grant', { user: subject, role })
      break
    case 'auth enable':
      await call('auth/enable')
      break
    default:
      throw new Error(`the substitute for etcdctl has no command ${command} ${verb}`)
  }
  return ''
}

function memberLine({ ID, name = '', peerURLs, clientURLs = [], isLearner = false }: Json): string {
  const status = name === '' ? 'unstarted' : 'started'
  return `${[BigInt(ID).toString(16), status, name, peerURLs, clientURLs, isLearner].join(', ')}\n`
}

/** The environment variables with which a new member starts. */
function variablesOf(name: string, { member, members }: Json): string {
  const cluster = members.map(
    (one: Json) => `${one.ID === member.ID ? name : one.name}=${one.peerURLs}`,
  )
  return `ETCD_NAME="${name}"
ETCD_INITIAL_CLUSTER="${cluster}"
ETCD_INITIAL_ADVERTISE_PEER_URLS="${member.peerURLs}"
ETCD_INITIAL_CLUSTER_STATE="existing"
`
}
