import type { ComponentChildren } from "preact";
import type { ClusterNode } from "../api/types";
import { consoleAddress } from "./nodes";

/** A link to the current page at another node; nothing if its address is unknown. */
export function ConsoleLink({ node, children }: { node: ClusterNode; children: ComponentChildren }) {
  const address = node.report && consoleAddress(node.report, location.href);
  return address ? (
    <a href={address} rel="noreferrer">
      {children}
    </a>
  ) : null;
}
