import { useLayoutEffect, useState } from 'preact/hooks'

/** Creates a resource once for a component, and closes it on unmount. */
export function useOwned<Owned extends { close(): void }>(make: () => Owned): Owned {
  const [owned] = useState(make)
  useLayoutEffect(() => () => owned.close(), [owned])
  return owned
}
