import type { Client } from '@quorate/cluster'
import { UsageError } from '@quorate/primitives/usage-error'
import { inColumns } from '@quorate/reports/output/text-layout'
import { Argument, type Command } from 'commander'
import {
  addConnectionFlags,
  type ConnectionFlags,
  print,
  withClient,
} from '../service/connection.ts'

const changes = {
  // A learner does not count towards a quorum, so a mistyped address does no harm.
  add: (client, address) =>
    client.addMember(address.includes('://') ? address : `http://${address}`, { learner: true }),
  promote: async (client, member) => await client.promoteMember(await idOf(client, member)),
  remove: async (client, member) => await client.removeMember(await idOf(client, member)),
  lead: async (client, member) => await client.moveLeader(await idOf(client, member)),
} satisfies Record<string, (client: Client, member: string) => Promise<unknown>>

type Action = 'list' | keyof typeof changes

export function addMembers(program: Command): void {
  const command = program
    .command('members')
    .addArgument(
      new Argument(
        '[action]',
        'what to do. "add" creates a learner, and "lead" transfers leadership',
      )
        .choices(['list', ...Object.keys(changes)])
        .default('list'),
    )
    .argument('[member]', 'the member’s name or id. For "add", give the new member’s peer address')
    .action((action: Action, member: string | undefined, flags: ConnectionFlags) =>
      withClient(flags, async (client) => {
        if (action !== 'list') {
          if (member === undefined) throw new UsageError(`members ${action} needs a member`)
          await changes[action](client, member)
        }
        const members = await client.members()
        const rows = members.map(({ name, id, isLearner, peerUrls, clientUrls }) => [
          name,
          id,
          isLearner ? 'learner' : 'voter',
          peerUrls.join(','),
          clientUrls.join(','),
        ])
        print(flags, { members }, inColumns([['name', 'id', 'role', 'peers', 'clients'], ...rows]))
        return true
      }),
    )
  addConnectionFlags(command, [
    'quorate members',
    'quorate members lead node-1',
    'quorate members remove node-2',
  ])
}

async function idOf(client: Client, word: string): Promise<string> {
  const members = await client.members()
  const member = members.find(
    ({ id, name }) =>
      name === word || [id, name].includes(word.toLowerCase()) || name === `node-${word}`,
  )
  if (member !== undefined) return member.id
  throw new UsageError(
    `there is no member '${word}': the members are ${members.map(({ name, id }) => name || id).join(', ')}`,
  )
}
