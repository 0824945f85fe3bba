/** Renders a lesson's text, with its emphasis and code. */
export function Prose({ text }: { readonly text: string }) {
  return text.split(/(\*[^*]+\*|`[^`]+`)/).map((part, place) => {
    if (place % 2 === 0) return part
    const Tag = part.startsWith('*') ? 'em' : 'code'
    return <Tag key={place}>{part.slice(1, -1)}</Tag>
  })
}
