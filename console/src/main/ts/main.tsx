import { render } from "preact";
import { resumeSession } from "./api/client";
import { App } from "./App";
import "./style/base.css";
import "./style/shell.css";
import "./style/pages.css";
import "./style/sql.css";
import { followTheme } from "./ui/theme";

followTheme();
render(<App resumed={await resumeSession()} />, document.body);
