import { visibleText } from '@quorate/primitives/visible-text'

const paths = new WeakMap<object, string>()

/**
 * Remembers the file that a network was read from. The replay command names the file, since a large network
 * does not fit into a command.
 */
export function rememberSource<Network extends object>(network: Network, path: string): Network {
  // A name with control characters in it cannot be printed as it is.
  if (visibleText(path) === path) paths.set(network, path)
  return network
}

/**
 * The file that a network was read from; undefined if it was given by name, or came from no file.
 */
export function sourceOf(network: unknown): string | undefined {
  return typeof network === 'object' && network !== null ? paths.get(network) : undefined
}
