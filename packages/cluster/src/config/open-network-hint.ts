const hint = '. For a network that anybody can join and pay on, use quorate up bitcoin'

/** The end of a refusal by `nakamoto`, whose users often expect what only the Bitcoin network has. */
export function openNetworkHint({ name }: { readonly name: string }): string {
  return name === 'nakamoto' ? hint : ''
}
