"""Reads the CloudFormation template, and evaluates the functions that its tasks and roles use."""

import re
from pathlib import Path
from typing import Any

from cfnlint.decode import cfn_yaml

PATH = Path(__file__).parents[4] / "packaging/ecs/hokmd.yaml"
REGION = "eu-central-1"
STACK = "hokm"


class Template:
    def __init__(self, **values: str) -> None:
        """`values` are parameters and ids of resources. Any other resource has its name as its id."""
        self.document = cfn_yaml.load(str(PATH))
        parameters = self.document["Parameters"].items()
        defaults = {name: str(each["Default"]) for name, each in parameters if "Default" in each}
        self.values = defaults | {"AWS::StackName": STACK, "AWS::Region": REGION, "Cluster": STACK} | values

    def properties(self, resource: str) -> Any:
        return self.evaluate(self.document["Resources"][resource]["Properties"])

    def container(self, task: str) -> Any:
        return self.properties(task)["ContainerDefinitions"][0]

    def environment(self, task: str) -> dict[str, str]:
        return {each["Name"]: each["Value"] for each in self.container(task).get("Environment", [])}

    def evaluate(self, node: Any) -> Any:
        match node:
            case {"Ref": name}:
                return self.values.get(name, name)
            case {"Fn::Sub": text}:
                return re.sub(r"\$\{(.+?)\}", lambda found: self.evaluate({"Ref": found[1]}), text)
            case {"Fn::Join": [separator, parts]}:
                return separator.join(self.evaluate(parts))
            case {"Fn::FindInMap": [name, first, second]}:
                return self.document["Mappings"][name][first][second]
            case {"Fn::If": [condition, yes, no]}:
                return self.evaluate(yes if self.evaluate(self.document["Conditions"][condition]) else no)
            case {"Fn::Not": [condition]}:
                return not self.evaluate(condition)
            case {"Fn::Equals": [one, other]}:
                return self.evaluate(one) == self.evaluate(other)
            case dict():
                return {key: self.evaluate(value) for key, value in node.items()}
            case list():
                return [value for value in map(self.evaluate, node) if value != "AWS::NoValue"]
        return node


if __name__ == "__main__":
    print(Template(SubnetA="subnet-a", SubnetB="subnet-b", NodesGroup="sg-a").environment("ScalerTask")["POLICY"])
