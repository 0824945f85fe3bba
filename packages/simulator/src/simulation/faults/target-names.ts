import { membersOf, type NodeId } from '@quorate/protocol-api'
import { listText } from '@quorate/protocol-api/text/caption-text'

/** The declared role with this name. Settings arrive in lower case, but roles may have capitals. */
export function roleNamed(text: string, roles: readonly string[]): string | undefined {
  if (roles.includes(text)) return text
  return roles.find((role) => role.toLowerCase() === text.toLowerCase())
}

/**
 * The nodes that a name stands for: all nodes of the role `store`, or node 2 for `store-2`.
 * @param roles each node's role
 * @returns undefined if the text does not name a role
 * @throws RangeError if the node has another role
 */
export function nodesNamed(text: string, roles: readonly string[]): readonly NodeId[] | undefined {
  const [, name = text, id] = roleNamed(text, roles) ? [] : (/^(.+)-(\d+)$/.exec(text) ?? [])
  const role = roleNamed(name, roles)
  if (role === undefined) return undefined
  const members = membersOf({ roles }, role)
  if (id === undefined) return members
  if (members.includes(Number(id))) return [Number(id)]
  const names = members.map((node) => `${role}-${node}`)
  const known = names.length > 3 ? `${names[0]} to ${names.at(-1)}` : listText(names)
  throw new RangeError(`there is no ${text}: the number is the node's id, so the role has ${known}`)
}
