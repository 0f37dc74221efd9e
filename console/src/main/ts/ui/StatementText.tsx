/** A statement that is cut after a few lines, as a button that shows more of it. */
export function StatementButton({ text, title, onClick }: { text: string; title: string; onClick: () => void }) {
  return (
    <button class="statement" title={title} onClick={onClick}>
      <code>{text}</code>
    </button>
  );
}

/** A whole statement, which scrolls if it is long. */
export function StatementText({ text }: { text: string }) {
  return (
    <pre class="statement" role="group" aria-label="Statement" tabIndex={0}>
      {text}
    </pre>
  );
}
