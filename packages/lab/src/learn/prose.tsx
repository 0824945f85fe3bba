/** Renders a lesson's text, with its emphasis and code. */
export function Prose({ text }: { readonly text: string }) {
  return text.split(/(\*[^*]+\*|`[^`]+`)/).map((part, index) => {
    if (index % 2 === 0) return part
    const Tag = part.startsWith('*') ? 'em' : 'code'
    return <Tag key={index}>{part.slice(1, -1)}</Tag>
  })
}
